// After a 502, 503 or 504, the client sends a probe: it reads the lock over a new connection to see if that one works.
// These tests check when it switches connections, when it skips the probe, and that it probes at most every two seconds.
// e2e/connections checks that probes prevent lost locks.

import assert from 'node:assert/strict'
import dns from 'node:dns'
import { once } from 'node:events'
import http from 'node:http'
import { beforeEach, test } from 'node:test'
import { setImmediate, setTimeout } from 'node:timers/promises'

import { Gateway } from '../src/gateway.js'

const renewal = { method: 'PATCH', path: '/locks/job/lease' }

beforeEach(() => { http.globalAgent = new http.Agent() }) // without a proxy from the environment

/**
 * Starts a server that responds to renewals with 503 and to probes with status and body. Only the test advances the clock.
 * @param {import('node:test').TestContext} t
 */
async function start(t, { status = 200, body = '{"held":true}', fetch } = {}) {
  let time = 0
  t.mock.method(performance, 'now', () => time)
  const resolver = t.mock.method(dns, 'lookup', (host, options, callback) => {
    if (options?.all) return process.nextTick(callback, null, [{ address: '127.0.0.1', family: 4 }])
    process.nextTick(callback ?? options, null, '127.0.0.1', 4)
  })
  const connect = t.mock.method(http.Agent.prototype, 'createConnection')

  const accepted = []
  const server = http.createServer({ keepAliveTimeout: 0 }, (request, response) => {
    if (request.url === '/locks/job') return response.writeHead(status).end(body)
    response.writeHead(503).end(JSON.stringify({ code: accepted.indexOf(request.socket) }))
  })
  await once(server.on('connection', (socket) => accepted.push(socket)).listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close().closeAllConnections())

  const client = new Gateway({ url: `http://gateway.test:${server.address().port}`, key: 'sk-key', fetch })
  const sockets = () => connect.mock.calls.map(({ result }) => result)

  // renewAt sends a renewal at the given time, waits for any probe to finish, and returns the renewal's connection index.
  const renewAt = async (now) => {
    time = now
    const { code } = await client.send(renewal).catch((error) => error)
    while (sockets().some((socket) => !socket.destroyed && socket.bytesRead === 0)) await setTimeout(10)
    await setImmediate()
    return code
  }
  return { client, resolver, sockets, renewAt }
}

for (const [who, status, body, used, open] of [
  ['a gateway', 200, '{"held":true}', [0, 1, 1, 2], [true, false, true]],
  ['a gateway', 429, '{"code":"lock_rate_limited"}', [0, 1, 1, 2], [true, false, true]],
  ['a gateway', 503, '{"code":"lock_service_unavailable"}', [0, 0, 0, 0], [true, false, false]],
  ['another server', 200, '{}', [0, 0, 0, 0], [true, false, false]],
  ['another server', 404, '', [0, 0, 0, 0], [true, false, false]]
]) {
  test(`probe: renewals ${used.includes(1) ? 'switch' : 'do not switch'} connections if the probe gets a ${status} from ${who}`, async (t) => {
    const { client, sockets, renewAt } = await start(t, { status, body })
    client.whileRetrying(new Promise(() => {}))

    assert.deepEqual([await renewAt(0), await renewAt(1999), await renewAt(2000), await renewAt(2001)], used)
    assert.deepEqual(sockets().map((socket) => !socket.destroyed), open, 'which connections are open')
  })
}

test('probe: is not sent with a custom agent', async (t) => {
  http.globalAgent = new (class extends http.Agent {})({ keepAlive: true })
  const { sockets, renewAt } = await start(t)
  await renewAt(0)
  assert.equal(sockets().length, 1)
})

test('probe: is not sent with a custom fetch', async (t) => {
  const fetch = t.mock.fn(async () => new Response('', { status: 503 }))
  const { sockets, renewAt } = await start(t, { fetch })
  await renewAt(0)
  assert.deepEqual([fetch.mock.callCount(), sockets().length], [1, 0])
})

test('probe: is not sent while an earlier probe is stuck in DNS lookup', async (t) => {
  const { resolver, sockets, renewAt } = await start(t, { status: 503 })
  await renewAt(0)

  resolver.mock.mockImplementation((host, options, callback) => t.after(() => callback(new Error('too late'))))
  await renewAt(2000)
  await renewAt(4000)
  assert.equal(sockets().length, 3, 'one connection for the renewals, and two for probes')
})
