import { jitter, linger, now, retryDelay, since, sleep } from './clock.js'
import { LockHeldError } from './errors.js'
import { hadNoEffect, isPermanent, isUnknownHost } from './failures.js'
import { lockPath, patience } from './gateway.js'
import { enclosingTokens } from './nested.js'

// longestWait is how long the gateway may hold back a response until the lock is free.
const longestWait = 25_000

// longestPoll is the time between two attempts if the gateway can't wait. The holder may release the
// lock long before it expires.
const longestPoll = 5000

// overtime is how long a response may take after the wait is over, and abandonTimeout is for the
// release that follows if it doesn't come. Together they stay below 3 seconds.
const overtime = 2000
const abandonTimeout = 700

// acquireLinger is how long a response may take after a cancellation. A release that is sent before
// the response has come could overtake the acquire, and leave the lock taken.
export const acquireLinger = 1000

// longestLookup is how long a wait without a limit accepts an unknown host name. It may be a typo, but
// Docker also removes the name of a container while it restarts.
const longestLookup = 10_000

// Acquisition waits for a lock.
export class Acquisition {
  grantedAt // time of the last successful request, on the gateway's clock
  waitedSince // start of this call, on that clock
  #gateway
  #claim
  #signal
  #onWait
  #started = performance.now()
  #end // when the caller stops waiting
  #sent // time of the last request
  #request // a new one whenever another worker turned out to hold the lock
  #waiting = false // another worker holds the lock
  #inDoubt = false // the lock may be ours: a request had no response
  #reason // why the last attempt failed
  #failures = 0 // attempts in a row that failed, not counting those while the lock is held
  #hostKnown = false // an attempt has failed for another reason than an unknown host name

  constructor(gateway, claim, { wait = Infinity, signal, onWait = () => {} }) {
    if (!(wait >= 0)) throw new TypeError('wait has to be a number of seconds')
    this.#gateway = gateway
    this.#claim = claim
    this.#signal = signal
    this.#onWait = onWait
    this.#end = this.#started + wait * 1000
    this.#newRequest()
  }

  async run() {
    try {
      for (;;) {
        this.#signal?.throwIfAborted()
        try {
          return await this.#attempt()
        } catch (error) {
          await this.#pause(error)
        }
      }
    } catch (error) {
      if (this.#inDoubt) await this.#abandon()
      throw error
    }
  }

  // abandon releases the lock in case it was acquired. If that fails, the lock expires.
  async #abandon() {
    await this.#gateway.send({ ...this.#claim.request('DELETE'), timeout: abandonTimeout }).catch(() => {})
  }

  #newRequest() {
    this.#request = this.#claim.request('POST')
    this.#claim.acquired = now()
  }

  async #attempt() {
    this.#sent = performance.now()
    const headers = { ...this.#request.headers }
    let timeout = patience
    let afterCancel = acquireLinger
    // The first attempt doesn't wait, so we know at once who holds the lock.
    const wait = Math.round(Math.min(this.#left(), longestWait) / 1000)
    if (this.#waiting && wait > 0) {
      headers.Prefer = `wait=${wait}`
      timeout += wait * 1000
      afterCancel /= 10 // it only has to arrive: the gateway notices when a waiting client leaves
    }
    await linger(this.#signal, afterCancel, (signal) => this.#send({ ...this.#request, headers, timeout }, signal))
    this.#signal?.throwIfAborted()
    // Much of the lease may be over already.
    while (since(this.#claim.renewed) > this.#claim.ttl / 3) {
      await this.#send(this.#claim.request('PATCH'), this.#signal)
    }
  }

  // send sends a request that acquires or renews the lease, within the time to wait.
  async #send(request, signal) {
    const timeout = Math.max(1, Math.min(request.timeout, this.#left() + overtime))
    const sent = performance.now()
    this.grantedAt = await this.#claim.extend({ ...request, timeout }, signal)
    const granted = this.#waiting ? performance.now() : sent // the request may have waited at the gateway
    this.waitedSince = this.grantedAt - (granted - this.#started)
    this.#inDoubt = true
  }

  // pause waits before the next attempt. It throws the error if there is no point in trying again.
  async #pause(error) {
    this.#hostKnown ||= !isUnknownHost(error)
    const delay = error instanceof LockHeldError ? this.#noteHeld(error) : this.#noteFailure(error)
    this.#signal?.throwIfAborted()
    if (this.#isFinal(error)) throw error
    if (error instanceof LockHeldError && await this.#isNested()) {
      error.message += ': the caller already runs under this lock, so it would wait for itself'
      throw error
    }
    if (error.message !== this.#reason) this.#onWait(error)
    this.#reason = error.message
    await sleep(Math.min(delay, this.#left()), { signal: this.#signal })
  }

  #isFinal(error) {
    const misspelled = !this.#hostKnown && this.#end === Infinity && performance.now() - this.#started >= longestLookup
    return isPermanent(error) || misspelled || this.#left() <= 0
  }

  // isNested reports whether the caller would wait for itself. It asks the gateway, because the
  // enclosing lease may have ended, or belong to another project.
  async #isNested() {
    const tokens = enclosingTokens(this.#claim.lock, this.#signal)
    if (tokens.length === 0) return false
    const request = { method: 'GET', path: lockPath(this.#claim.lock), timeout: overtime }
    return this.#gateway.send(request, this.#signal).then((lock) => tokens.includes(lock.fencing_token), () => false)
  }

  #left() {
    return this.#end - performance.now()
  }

  #noteHeld(error) {
    // During its shutdown, the gateway responds at once.
    const again = !this.#waiting || (error.waited && performance.now() - this.#sent >= 1000)
    this.#waiting = true
    this.#inDoubt = false
    this.#failures = 0
    this.#newRequest()
    return again ? 0 : jitter(Math.min(Math.max(error.retryAfter * 1000, 1000), longestPoll))
  }

  #noteFailure(error) {
    this.#failures++
    this.#inDoubt ||= !hadNoEffect(error)
    return retryDelay(error, this.#left()) + Math.min(this.#failures - 1, 4) * 1000
  }
}
