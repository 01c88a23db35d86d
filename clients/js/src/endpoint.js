// @ts-check

import { hasCustomAgent } from './agents.js'
import { afterIdle, onAbort } from './clock.js'
import { Connections } from './connections.js'
import { isAnswer } from './contact.js'
import { LockHeldError, ResponseError } from './errors.js'
import { InvalidResponse, Timeout } from './failures.js'
import { fetchHTTP1, throughHTTP1 } from './http1.js'
import { tunnelError, withoutPassword } from './proxy.js'
import { sendOrRepeat } from './repeat.js'

/** @import { ClientRequest } from 'node:http' */

/**
 * @typedef {object} Details
 * @property {string} [body]
 * @property {string} [lock] the lock's name, for error messages
 * @property {number} [connectTimeout] a shorter timeout for connecting
 * @property {(headers: Headers) => void} [onHeaders]
 * @property {(body: any) => string | false} [whyInvalid] says why a successful response can't be from a gateway
 */

/** @typedef {import('./connections.js').Request & Details} Request */

/** @typedef {{ status: number, ok: boolean, oldKey: boolean, headers: Headers, text: string }} Response */

// maxBody is the maximum response size in bytes. A page of list results can be up to a megabyte.
const maxBody = 4 << 20

/** Sends requests to one URL. */
export class Endpoint {
  #key
  #fetch
  #count
  #connections

  /**
   * @param {string} url
   * @param {{ key: () => string, fetch: Function, count: number }} client `count` is the number of URLs in the client's list
   */
  constructor(url, { key, fetch, count }) {
    this.url = url
    this.host = new URL(url).host
    this.#key = key
    this.#fetch = fetch
    this.#count = count

    // With several URLs, a failed request moves on to the next one, so there is no need to probe for a better connection.
    this.#connections = new Connections(url, count > 1 ? undefined : (read, signal) => this.#reachesGateway(read, signal))
  }

  /**
   * Sends a request and returns the parsed response body. It throws a ResponseError for an error response.
   * @param {Request} request
   * @param {AbortSignal} [signal]
   */
  async send(request, signal) {
    signal?.throwIfAborted()
    const controller = new AbortController()
    const ignore = onAbort(signal, () => controller.abort(signal?.reason))

    /** @type {(missing: string, time: number) => () => void} */
    const abortAfter = (missing, time) => afterIdle(time, () => {
      controller.abort(new Timeout(`no ${missing}${this.#through()} within ${Math.round(time / 100) / 10} s`))
    })
    const stopTimer = abortAfter('response', request.timeout)

    // A request finishes once it's written, which happens after the DNS lookup and the handshakes.
    const onSent = (/** @type {ClientRequest} */ sent) => {
      if (!request.connectTimeout) return
      const stop = abortAfter('connection', request.connectTimeout)
      sent.once('finish', stop).once('close', stop)
    }

    try {
      return await sendOrRepeat(request, async (onStale) => {
        return this.#content(request, await this.#exchange({ ...request, onSent }, controller.signal, onStale))
      })
    } finally {
      stopTimer()
      ignore()
    }
  }

  /**
   * See Connections.whileRetrying.
   * @template T
   * @param {Promise<T>} call
   */
  whileRetrying(call) {
    return this.#connections.whileRetrying(call)
  }

  /** Reports whether the client manages its own connections, which it doesn't with a custom fetch or agent. */
  canProbe() {
    return this.#fetch === fetchHTTP1 && !hasCustomAgent(this.url)
  }

  /**
   * Returns the error for a 2xx response that evidently came from some server other than a gateway.
   * @param {string} why
   */
  invalidResponse(why) {
    return new InvalidResponse(`invalid response${this.#through()}: ${why}`)
  }

  /**
   * Returns the fetch options for a request.
   * @param {Request} request
   * @returns {RequestInit}
   */
  init({ method, headers, body }, key = this.#key()) {
    // A web application firewall may refuse a request that lacks one of these headers.
    const standard = { 'User-Agent': 'project-locks-js', ...(body && { 'Content-Type': 'application/json' }) }
    // A gateway with a local store refuses a client that has other gateways, since each would grant the same lock.
    const gateways = this.#count > 1 && { 'X-Volcano-Gateways': String(this.#count) }
    return { method, headers: { ...standard, ...gateways, ...headers, Authorization: `Bearer ${key}` }, body, redirect: 'manual' }
  }

  /**
   * Reads a lock and reports whether a gateway responded with a status below 500.
   * @param {Request} read
   * @param {AbortSignal} signal
   * @returns {Promise<boolean>}
   */
  async #reachesGateway(read, signal) {
    try {
      return typeof this.#content(read, await this.#exchange(read, signal)).held === 'boolean'
    } catch (error) {
      return isAnswer(error)
    }
  }

  /**
   * @param {Request} request
   * @param {Response} response
   */
  #content(request, response) {
    request.onHeaders?.(response.headers)
    const body = parse(response.text)
    if (response.ok) {
      if (!body && request.method !== 'DELETE') throw this.invalidResponse("it isn't JSON")
      if (response.status !== 204 && request.method === 'DELETE') throw this.invalidResponse('a gateway would respond with 204')
      const why = request.whyInvalid?.(body)
      if (why) throw this.invalidResponse(why)
      return body
    }
    if (body?.code === 'lock_held') throw new LockHeldError(response, body, request.lock)
    throw new ResponseError({ ...response, through: this.#through() }, body ?? {})
  }

  // through() returns " through the proxy HOST" for use in error messages. It returns '' if no proxy is known, which is
  // always the case with a custom fetch.
  #through() {
    return this.#fetch === fetchHTTP1 ? throughHTTP1(this.url) : ''
  }

  /**
   * @param {Request} request
   * @param {AbortSignal} signal
   * @param {() => void} [onStale] see sendOrRepeat
   * @returns {Promise<Response>}
   */
  async #exchange(request, signal, onStale) {
    const fetch = this.#fetch
    const key = this.#key()
    try {
      const init = { ...this.init(request, key), signal }
      const response = await (fetch === fetchHTTP1 ? this.#connections.fetch(request, init, onStale) : fetch(this.url + request.path, init))
      const { status, ok } = response
      const oldKey = status === 401 && key !== this.#key() // the API key may be rotated during a long wait
      return { status, ok, oldKey, headers: response.headers, text: await read(response.body) }
    } catch (/** @type {any} */ error) {
      signal.throwIfAborted()
      const cause = error.cause ?? error // fetch wraps the underlying error
      throw tunnelError(cause, this.#through()) ?? this.#noResponse(withoutPassword(cause))
    }
  }

  /** @param {Error & { code?: string }} cause */
  #noResponse(cause) {
    const why = /wrong version number/.test(cause.message) ? "the server doesn't use TLS, but the URL starts with https" : cause.message
    return new Error(`no response${this.#through()}: ${why || cause.code}`, { cause })
  }
}

/**
 * Drains the body so that the connection can be reused.
 * @param {AsyncIterable<Uint8Array> | null} body
 */
async function read(body) {
  const chunks = []
  let size = 0
  for await (const chunk of body ?? []) {
    size += chunk.length
    if (size > maxBody) break
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

/** @param {string} text */
function parse(text) {
  try {
    return JSON.parse(text)
  } catch {
    return undefined // drop the parse error, which would quote the response body
  }
}
