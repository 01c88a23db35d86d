import assert from 'node:assert/strict'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

import { Gateway } from '../src/gateway.js'
import './distant-name.cjs'

// The renewing thread needs the name too.
process.env.NODE_OPTIONS = `--require ${JSON.stringify(fileURLToPath(new URL('distant-name.cjs', import.meta.url)))}`
http.globalAgent = new http.Agent() // without a proxy from the environment

const renewal = { method: 'PATCH', path: '/locks/job/lease', timeout: 10_000 }

async function distantGateway(t) {
  const server = http.createServer((request, response) => response.setHeader('Connection', 'close').end('{"fencing_token":7}'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close().closeAllConnections())
  return new Gateway({ url: `http://gateway.localhost:${server.address().port}`, key: 'sk-key' })
}

// On a busy machine, the 300 ms can become more than a second. So these tests repeat their request.

test('addresses: a request waits for a distant one', async (t) => {
  const gateway = await distantGateway(t)
  let result
  for (let i = 0; i < 20 && !result?.fencing_token; i++) result = await gateway.send(renewal).catch((error) => error)
  assert.deepEqual(result, { fencing_token: 7 })
})

test('addresses: the renewing thread waits for a distant one', async (t) => {
  const gateway = await distantGateway(t)
  const tokens = []
  const isRenewed = () => tokens.some((token) => token() === 7)
  while (tokens.length < 120 && !isRenewed()) {
    tokens.push(gateway.renewInThread(renewal))
    await setTimeout(500)
  }
  assert(isRenewed(), `none of ${tokens.length} renewals has succeeded`)
})

for (const [timeout, ofProgram, want] of [[450, 250, 250], [2000, 250, 666], [40_000, 250, 1000], [40_000, 3000, 3000]]) {
  test(`addresses: each gets ${want} ms of ${timeout}, if Node's default is ${ofProgram}`, async (t) => {
    const before = net.getDefaultAutoSelectFamilyAttemptTimeout()
    net.setDefaultAutoSelectFamilyAttemptTimeout(ofProgram)
    t.after(() => net.setDefaultAutoSelectFamilyAttemptTimeout(before))
    const connect = t.mock.method(http.Agent.prototype, 'createConnection', () => { throw new Error('not connected') })

    await assert.rejects(new Gateway({ url: 'http://gateway.localhost', key: 'sk-key' }).send({ ...renewal, timeout }))
    assert.equal(connect.mock.calls[0].arguments[0].autoSelectFamilyAttemptTimeout, want)
  })
}
