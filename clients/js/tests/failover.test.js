// Tests a list of URLs over real connections. The conformance suite covers the rest, with a custom fetch.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'

import { Gateway } from '../src/gateway.js'

const renewal = { method: 'PATCH', path: '/locks/job/lease', timeout: 60_000 }

/**
 * Starts a server that records each request's method and X-Volcano-Gateways header.
 * @param {import('node:test').TestContext} t
 * @param {number} [status] if omitted, the server never responds
 */
async function serve(t, status) {
  const requests = []
  const server = http.createServer((request, response) => {
    requests.push(`${request.method} ${request.headers['x-volcano-gateways']}`)
    if (status) response.writeHead(status).end('{"fencing_token":7}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close().closeAllConnections())
  return { url: `http://127.0.0.1:${server.address().port}`, requests }
}

const gatewayFor = (...servers) => new Gateway({ url: servers.map(({ url }) => url).join(), key: 'sk-key' })

/** Renews from the thread and waits for it to succeed. */
async function renewInThread(gateway) {
  const { token } = gateway.renewInThread(renewal)
  while (!token()) await sleep(10)
}

test('failover: the thread renews at the next gateway if the current one hangs', async (t) => {
  const [frozen, healthy] = [await serve(t), await serve(t, 200)]

  await renewInThread(gatewayFor(frozen, healthy))
  assert.deepEqual(healthy.requests, ['PATCH 2'])
})

test('failover: later requests and the thread start with the gateway that answered, and nothing probes the other', async (t) => {
  const warn = t.mock.method(process, 'emitWarning', () => {})
  const [unavailable, healthy] = [await serve(t, 503), await serve(t, 200)]
  const gateway = gatewayFor(unavailable, healthy)

  await gateway.send(renewal)
  await gateway.send(renewal)
  await renewInThread(gateway)
  assert.deepEqual([unavailable.requests, healthy.requests], [['PATCH 2'], ['PATCH 2', 'PATCH 2', 'PATCH 2']])
  assert.equal(warn.mock.callCount(), 1, 'the number of warnings')
})

test("failover: a request that waits for the lock doesn't wait as long for a handshake", async (t) => {
  const connections = []
  const silent = net.createServer((socket) => {
    connections.push('silent')
    socket.resume().on('error', () => {})
    if (connections.length > 1) socket.destroy() // or the second attempt would take the whole timeout
  })
  const closing = net.createServer((socket) => {
    connections.push('closing')
    socket.destroy()
  })
  const servers = []
  for (const server of [silent, closing]) {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    t.after(() => server.close())
    servers.push({ url: `https://127.0.0.1:${server.address().port}` })
  }

  const acquire = { method: 'POST', path: '/locks/job/lease', headers: { Prefer: 'wait=3600' }, timeout: 3_615_000 }
  await assert.rejects(gatewayFor(...servers).send(acquire), /^Error: no gateway is available: /)
  assert.deepEqual(connections, ['silent', 'closing', 'silent'])
})
