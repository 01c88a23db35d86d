// Checks that DNS and connection failures disrupt renewals as little as possible.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import dns from 'node:dns'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { beforeEach, test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'

import { silent } from '../src/addresses.js'
import { hadNoEffect, Timeout } from '../src/failures.js'
import { Gateway } from '../src/gateway.js'

const renewal = { method: 'PATCH', path: '/locks/job/lease', timeout: 20_000 }
const renewed = { fencing_token: 7 }
const skip = process.platform !== 'linux' && 'only Linux has extra loopback addresses and drops packets if a backlog is full'

beforeEach(() => {
  silent.length = 0
  http.globalAgent = new http.Agent() // without a proxy from the environment
})

/**
 * Starts a gateway that grants everything. It never closes a connection, and ignores requests on those marked isDropped.
 * @param {import('node:test').TestContext} t
 */
async function startGateway(t, host = '127.0.0.1') {
  const connections = []
  const server = http.createServer({ keepAliveTimeout: 0 }, (request, response) => {
    if (request.socket.isDropped) return
    if (request.method === 'DELETE') return response.writeHead(204).end()
    response.end(JSON.stringify(renewed))
  })
  server.on('connection', (socket) => connections.push(socket))
  await once(server.listen(0, host), 'listening')
  t.after(() => server.close().closeAllConnections())

  const url = `http://gateway.test:${server.address().port}`
  return { url, connections, client: new Gateway({ url, key: 'sk-key' }) }
}

/**
 * Makes every hostname resolve to these addresses.
 * @param {import('node:test').TestContext} t
 * @param {string[]} addresses
 */
function resolveTo(t, ...addresses) {
  const found = addresses.map((address) => ({ address, family: 4 }))
  return t.mock.method(dns, 'lookup', (host, options, callback) => process.nextTick(callback, null, found))
}

/**
 * Returns a port on host that drops packets, because the listener's thread is blocked and its backlog is full.
 * @param {import('node:test').TestContext} t
 * @param {string} host
 */
async function listenSilently(t, host, wanted = 0) {
  const thread = new Worker(`
    const server = require('node:net').createServer().listen({ host: '${host}', port: ${wanted}, backlog: 1 }, () => {
      require('node:worker_threads').parentPort.postMessage(server.address().port)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    })`, { eval: true })
  const [port] = await once(thread, 'message')

  const backlog = [net.connect(port, host), net.connect(port, host)]
  t.after(() => {
    backlog.forEach((socket) => socket.destroy())
    return thread.terminate()
  })
  await Promise.all(backlog.map((socket) => once(socket, 'connect')))
  return port
}

test('idle connection: stays open when another request times out during DNS lookup', async (t) => {
  const { client } = await startGateway(t)
  const resolver = resolveTo(t, '127.0.0.1')
  await client.send(renewal)
  await setImmediate()

  resolver.mock.mockImplementation((host, options, callback) => t.after(() => callback(new Error('too late'))))
  await Promise.all([client.send(renewal), assert.rejects(client.send({ ...renewal, timeout: 200 }), Timeout)])
  await setImmediate()
  assert.deepEqual(await client.send(renewal), renewed)
})

test('idle connections: a timeout closes all connections to that gateway and no others', async (t) => {
  const [dropping, other] = [await startGateway(t), await startGateway(t)]
  resolveTo(t, '127.0.0.1')
  await Promise.all([dropping, dropping, dropping, other].map(({ client }) => client.send(renewal)))
  await setImmediate()
  assert.equal(dropping.connections.length, 3)

  dropping.connections.forEach((socket) => { socket.isDropped = true })
  await assert.rejects(dropping.client.send({ ...renewal, timeout: 50 }), Timeout)
  assert.deepEqual(await dropping.client.send(renewal), renewed)

  await other.client.send(renewal)
  assert.equal(other.connections.length, 1, 'the connection to the other gateway was closed too')
})

for (const first of ['refuses', 'is silent too']) {
  test(`silent last address: doesn't use up the timeout if the first address ${first}`, { skip }, async (t) => {
    const port = await listenSilently(t, '127.0.0.3')
    if (first !== 'refuses') await listenSilently(t, '127.0.0.2', port)
    resolveTo(t, '127.0.0.2', '127.0.0.3')

    const error = await new Gateway({ url: `http://gateway.test:${port}`, key: 'sk-key' }).send(renewal).catch((error) => error)
    assert.match(error.message, /^no response: connecting to 127.0.0.2 has failed, and 127.0.0.3 is silent$/)
    assert(hadNoEffect(error), 'hadNoEffect is false, want true for a request that never connected')
  })
}

test('release: leaves nothing that keeps the process alive', { skip }, async (t) => {
  const { url } = await startGateway(t, '127.0.0.2')
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', `
    import dns from 'node:dns'
    import { setImmediate } from 'node:timers/promises'
    import { Locks } from ${JSON.stringify(new URL('../index.js', import.meta.url))}

    const found = [{ address: '127.0.0.3', family: 4 }, { address: '127.0.0.2', family: 4 }] // the first refuses
    dns.lookup = (host, options, callback) => process.nextTick(callback, null, found)
    await new Locks({ url: '${url}', key: 'sk-key' }).withLock('job', () => {})
    await setImmediate()
    console.log(process.getActiveResourcesInfo().filter((kind) => /TCP|Timeout/.test(kind)))`
  ], { env: {}, timeout: 60_000 })
  assert.equal(stdout, '[]\n')
})
