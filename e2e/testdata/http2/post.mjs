// Usage: node post.mjs fetch|http2 URL KEY BYTES [COUNT]
// Sends POSTs from four workers: COUNT from each, or until the standard input ends. It repeats no request. Then it prints
// how often each outcome has occurred, as JSON. An outcome is a status, or the code of an error.
import http2 from 'node:http2'
import { setTimeout } from 'node:timers/promises'

const [client, url, key, bytes, count = 'Infinity'] = process.argv.slice(2)
const body = Buffer.alloc(Number(bytes), 'a')
const headers = { authorization: `Bearer ${key}`, 'content-length': bytes }
const timeout = 30_000

/** @type {http2.ClientHttp2Session | undefined} */
let session

/**
 * Sends a request with node:http2, on a new connection if the last one has got GOAWAY.
 * @returns {Promise<number | undefined>} the status, once the stream has closed
 */
function postWithHTTP2() {
  if (!session || session.closed || session.destroyed) {
    session = http2.connect(url)
    session.on('error', () => {}) // its streams get the error too
  }

  const stream = session.request({ ':method': 'POST', ':path': new URL(url).pathname, ...headers })
  return new Promise((resolve, reject) => {
    /** @type {number | undefined} */
    let status
    stream.on('response', (response) => (status = response[':status']))
    stream.on('error', reject)
    stream.on('close', () => resolve(status))
    stream.setTimeout(timeout, () => reject(new Error('timeout')))
    stream.resume().end(body)
  })
}

/**
 * Sends a request with fetch, which uses HTTP/2 since Node 26.
 * @returns {Promise<number>} the status, once the whole response has arrived
 */
async function postWithFetch() {
  const response = await fetch(url, { method: 'POST', headers, body, signal: AbortSignal.timeout(timeout) })
  await response.arrayBuffer()
  return response.status
}

/** @type {Record<string, number>} */
const outcomes = {}
let isOver = false

async function work() {
  const post = client === 'fetch' ? postWithFetch : postWithHTTP2
  for (let sent = 0; sent < Number(count) && !isOver; sent++) {
    const outcome = await post().then(String, (error) => String(error.cause?.code ?? error.code ?? error.message))
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
    await setTimeout(Math.random() * 40)
  }
}

if (count === 'Infinity') {
  process.stdin.on('end', () => (isOver = true)).resume()
}
await Promise.all([work(), work(), work(), work()])
console.log(JSON.stringify(outcomes))
process.exit()
