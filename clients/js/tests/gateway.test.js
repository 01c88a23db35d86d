// Runs the client against a real gateway. Building the gateway requires Go.

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

import { LockHeldError, LockLostError, Locks } from '../index.js'

const run = promisify(execFile)
const packageDir = fileURLToPath(new URL('..', import.meta.url))

let dir // holds the gateway binary and its data
let gateway // the gateway process
let url
let key
let locks

before(async () => {
  dir = await mkdtemp(join(tmpdir(), 'locks-'))
  await run('go', ['build', '-C', join(packageDir, '../..'), '-ldflags=-w', '-o', join(dir, 'gateway'), './cmd/gateway'])
  await start('127.0.0.1:0')
  locks = new Locks({ url, key })
})

after(async () => {
  await kill()
  await rm(dir, { recursive: true })
})

async function start(address) {
  const env = { GATEWAY_ADDR: address, GATEWAY_ADMIN_ADDR: '127.0.0.1:0', GATEWAY_STORE_TIMEOUT: '20s' }
  gateway = spawn(join(dir, 'gateway'), ['dev', '--data', join(dir, 'data')], { env, stdio: ['ignore', 'pipe', 'inherit'] })
  for (let text = ''; !text.includes('/env\n');) text += await once(gateway.stdout, 'data')
  const variables = await readFile(join(dir, 'data', 'env'), 'utf8')
  ;[, url] = /LOCKS_URL=(\S+)/.exec(variables)
  ;[, key] = /LOCKS_KEY=(\S+)/.exec(variables)
}

async function kill() {
  gateway.kill('SIGKILL')
  await once(gateway, 'exit')
}

// runScript runs code in a separate Node process and returns its stdout.
async function runScript(code) {
  const env = { LOCKS_URL: url, LOCKS_KEY: key }
  const { stdout } = await run(process.execPath, ['--input-type=module', '--eval', code], { cwd: packageDir, env, timeout: 90_000 })
  return stdout
}

test('withLock: survives a gateway restart and detects that an operator freed the lock', async () => {
  const work = locks.withLock('job', { ttl: 12, holder: 'cron-2' }, async ({ signal, lease }) => {
    const { expiresAt } = await locks.get('job')
    await kill()
    await start(new URL(url).host)
    while ((await locks.get('job')).expiresAt <= expiresAt) await sleep(100)
    await assert.rejects(locks.withLock('job', { wait: 0 }, assert.fail), (error) => error instanceof LockHeldError && error.holder === 'cron-2')

    await assert.rejects(locks.free('job', lease.fencingToken - 1), { status: 412, code: 'lock_changed' })
    for await (const { name, fencingToken } of locks.list('jo')) await locks.free(name, fencingToken)
    assert.deepEqual(await locks.get('job'), { name: 'job', held: false })
    assert(!signal.aborted)
    await once(signal, 'abort')
  })
  await assert.rejects(work, LockLostError)
})

test('README: the example works', async () => {
  const readme = await readFile(join(packageDir, 'README.md'), 'utf8')
  const [, example] = /```js\n([^]*?)```/.exec(readme)
  const output = await runScript(`
    const createReport = async ({ signal }) => signal.aborted
    const saveReport = console.log
    ${example}`)
  assert.match(output, /^false \d+\n$/)
})

test('acquire: lets the process exit', async () => {
  await runScript(`
    import { Locks } from '@project-locks/client'
    await new Locks({ url: process.env.LOCKS_URL, key: process.env.LOCKS_KEY }).acquire('forgotten')`)
  assert((await locks.get('forgotten')).held)
})

test('withLock: rejects a nested call for the same lock', async () => {
  const inner = ({ signal }) => locks.withLock('outer', { signal, wait: 30 }, assert.fail)
  await assert.rejects(locks.withLock('outer', ({ signal }) => locks.withLock('middle', { signal }, inner)), /wait for itself/)
})

test('slow cases', { concurrency: true }, (t) => Promise.all([
  // The event loop is blocked throughout, so only the renewal thread can renew the lease. The TTL is long because a
  // busy machine can take many seconds to start that thread.
  t.test('withLock: keeps the lock during synchronous steps', () => runScript(`
    import { Locks } from '@project-locks/client'
    await new Locks({ url: process.env.LOCKS_URL, key: process.env.LOCKS_KEY }).withLock('busy', { ttl: 30 }, ({ signal }) => {
      for (let step = 0; step < 29; step++) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1050)
        signal.throwIfAborted()
      }
    })`)),
  t.test('package: holds a lock from an ES module, Jest and TypeScript', async () => {
    await usePackage(packageDir)
    await usePackage(join(packageDir, '../..')) // what npm installs from git
  })
]))

async function usePackage(source) {
  const cwd = await mkdtemp(join(dir, 'user-'))
  const options = { cwd, env: { ...process.env, LOCKS_URL: url, LOCKS_KEY: key } }
  const modules = join(packageDir, 'node_modules')
  await cp(join(packageDir, 'tests/user'), cwd, { recursive: true })
  await run('npm', ['install', '--install-links', '--offline', '--no-audit', source], options) // packs it first
  await run(join(modules, '.bin/jest'), [], options)
  await run(join(modules, '.bin/tsc'), ['--strict', '--module', 'node16', '--target', 'es2022', '--typeRoots', join(modules, '@types'), '--types', 'node', 'typed.ts'], options)
  for (const program of ['module.mjs', 'typed.js']) {
    assert.equal((await run(process.execPath, [program], options)).stdout, 'true\n')
  }
}
