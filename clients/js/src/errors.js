import { STATUS_CODES } from 'node:http'

// nextInLine is the holder name that the gateway reports while a free lock is reserved for the first waiter.
export const nextInLine = 'next in line'

// Each class defines `name` as a getter so that the name appears in stack traces. An instance field would be
// initialized too late, after the stack trace is captured.

export class ResponseError extends Error {
  get name() { return 'ResponseError' }

  constructor(response, body, message = describe(response, body)) {
    super(message)
    this.status = response.status
    this.code = body.code
    this.outcome = body.outcome
    this.requestId = requestId(response)
    this.retryAfter = retryAfter(response)
    this.job = body.job // job state, sent with lease_limit_reached if the acquire requested it
    this.oldKey = response.oldKey // the API key was refused, but the key file has since changed
  }
}

export class LockHeldError extends ResponseError {
  get name() { return 'LockHeldError' }

  constructor(response, body, lock) {
    const { holder, acquired_at: since } = body
    const position = parseInt(response.headers.get('X-Volcano-Lock-Position'))
    const heldBy = `held by ${holder ?? 'another worker'}${since ? ` since ${since}` : ''}`
    const state = holder === nextInLine ? 'kept for a worker that has waited longer' : heldBy
    super(response, body, `${lock}: ${state}${position > 0 ? `, ${ordinal(position)} in line` : ''}`)
    if (position > 0) this.position = position
    this.holder = holder
    this.acquiredAt = toDate(since)
    this.availableAt = toDate(body.available_at)
    this.waited = response.headers.has('Preference-Applied') // the gateway waited before it responded
    // The estimated time of the response on the gateway's clock, or NaN if unknown. It may be up to a second too early.
    this.respondedAt = Date.parse(body.available_at) - 1000 * parseInt(response.headers.get('Retry-After'))
  }
}

export class LockLostError extends Error {
  get name() { return 'LockLostError' }

  constructor(lock, why, cause) {
    super(`${lock}: lock lost: ${why}`, cause && { cause })
  }
}

export class WorkTimeoutError extends LockLostError {
  get name() { return 'WorkTimeoutError' }
}

export class NotRecordedError extends Error {
  get name() { return 'NotRecordedError' }

  constructor(lock, cause) {
    super(`${lock}: the job has succeeded, but that couldn't be recorded, so another worker may run it again: ${cause.message}`, { cause })
  }
}

export function toDate(text) {
  return text && new Date(text)
}

function ordinal(n) {
  const isTeen = Math.floor(n % 100 / 10) === 1
  const ending = isTeen ? undefined : { 1: 'st', 2: 'nd', 3: 'rd' }[n % 10]
  return n + (ending ?? 'th')
}

function describe(response, { error, code }) {
  const location = response.headers.get('Location')
  const id = requestId(response)
  let message = typeof error === 'string' ? error : STATUS_CODES[response.status] // a proxy may send anything
  if (location) message = `Redirected to ${location}: use the URL of that server.`
  if (response.status === 407) message = 'The proxy needs a valid user and password: put them in its URL.'
  const source = id ? `, request ${id}` : response.through ?? '' // without an ID, it may be from the proxy
  return `${message} (${response.status}${code ? ` ${code}` : ''}${source})`
}

function requestId(response) {
  return response.headers.get('X-Volcano-Request-Id') ?? undefined
}

// retryAfter returns the Retry-After header in seconds, capped at 60, or 0 if it's missing.
function retryAfter(response) {
  const seconds = Number(response.headers.get('Retry-After'))
  return seconds > 0 ? Math.min(seconds, 60) : 0
}
