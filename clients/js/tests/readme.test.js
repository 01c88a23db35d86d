// Runs the README's examples for work that fails while something else is using its signal.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8')
const examples = [...readme.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code)

// The names that the examples use. The awaited step fails, and the other task runs until it's aborted.
const prelude = `
  import { spawn } from 'node:child_process'
  import { setTimeout as sleep } from 'node:timers/promises'
  import { Locks } from ${JSON.stringify(new URL('../index.js', import.meta.url))}

  const locks = new Locks({ url: process.env.LOCKS_URL, key: 'sk-key' })
  const backUp = () => Promise.reject(new Error('the work failed'))
  const importUsers = backUp
  const fetchOrders = ({ signal }) => sleep(600_000, [], { signal })`

/**
 * Runs an example in its own process. Returns the output, and the methods of the requests that it sent.
 * @param {import('node:test').TestContext} t
 * @param {string} example
 */
async function run(t, example) {
  const methods = []
  const server = http.createServer((request, response) => {
    methods.push(request.method)
    response.writeHead(request.method === 'DELETE' ? 204 : 201).end('{"fencing_token":7}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close().closeAllConnections())

  const bin = mkdtempSync(join(tmpdir(), 'readme-'))
  t.after(() => rmSync(bin, { recursive: true }))
  writeFileSync(join(bin, 'ssh'), '#!/bin/sh\nexec cat\n', { mode: 0o755 }) // runs until it's killed or its parent exits

  const program = `${prelude}\ntry {\n${example}\n} catch (error) { console.log('caught:', error.message) }`
  const env = { ...process.env, PATH: bin + delimiter + process.env.PATH, LOCKS_URL: `http://127.0.0.1:${server.address().port}` }
  return new Promise((resolve) => {
    execFile(process.execPath, ['--input-type=module', '-e', program], { env }, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, stdout, stderr, methods })
    })
  })
}

for (const [name, handling] of [['a child process', /^ *tunnel\.on\('error'.*$/m], ['a task', /^ *orders\.catch\(.*$/m]]) {
  const example = examples.find((code) => handling.test(code))

  test(`README: failed work that has started ${name} releases the lock`, async (t) => {
    assert.deepEqual(await run(t, example), { code: 0, stdout: 'caught: the work failed\n', stderr: '', methods: ['POST', 'DELETE'] })
  })

  test(`README: Node exits if nothing handles the abort of ${name}`, async (t) => {
    const { code, stdout, stderr } = await run(t, example.replace(handling, ''))
    assert.deepEqual({ code, stdout }, { code: 1, stdout: '' })
    assert.match(stderr, /AbortError/)
  })
}
