import { jitter, linger, now, retryDelay, since, sleep } from './clock.js'
import { LockHeldError } from './errors.js'
import { hadNoEffect, isMismatch, isUnknownHost } from './failures.js'
import { lockPath, patience } from './gateway.js'
import { enclosingTokens } from './nested.js'
import { stoppedAtProxy } from './proxy.js'
import { candidates } from './slots.js'

// longestWait is how long the gateway may hold back a response until the lock is free.
const longestWait = 25_000

// longestPoll is the time between two attempts if the gateway can't wait. The holder may release the
// lock long before it expires.
const longestPoll = 5000

// overtime is how long a response may take after the wait is over, and abandonTimeout is for the
// release that follows if it doesn't come. Together they stay below 3 seconds.
const overtime = 2000
const abandonTimeout = 700

// findSlotTimeout is for each of the requests that give up an unknown slot.
const findSlotTimeout = 450
const shortestTTL = 5000

// acquireLinger is how long a response may take after a cancellation. A release that is sent before
// the response has come could overtake the acquire, and leave the lock taken.
export const acquireLinger = 1000

// longestLookup is how long a wait without a limit accepts an unknown host name. It may be a typo, but
// Docker also removes the name of a container while it restarts.
const longestLookup = 10_000

// maxFailedStarts is how often the renewal before the work may fail or be too slow. Without a limit, a slow client
// would keep the lock from all others, and never start its work.
const maxFailedStarts = 3

// Acquisition waits for a lock.
export class Acquisition {
  grantedAt // time of the last response, on the gateway's clock
  waitedSince // start of this call, on that clock
  jobState // from the response to the last acquire; undefined if the gateway doesn't keep marks
  nested = false // the caller would wait for itself
  #gateway
  #claim
  #signal
  #onWait
  #started = performance.now()
  #end // when the caller stops waiting
  #sent // time of the last request
  #request // a new one whenever another worker turned out to hold the lock
  #waiting // requests may wait at the gateway
  #hasWaited = false // a request has asked for that
  #isShort // the caller waits, but for less than a second
  #inDoubt = false // the lock may be ours: a request had no response
  #reason // why the last attempt failed
  #failures = 0 // attempts in a row that failed, not counting those while the lock is held
  #failedStarts = 0 // renewals before the work that have failed or were too slow
  #hostKnown = false // an attempt has failed for another reason than an unknown host name

  constructor(gateway, claim, { wait = Infinity, signal, onWait }) {
    if (!(wait >= 0)) throw new TypeError('wait has to be a number of seconds')
    this.#gateway = gateway
    this.#claim = claim
    this.#signal = signal
    this.#onWait = onWait
    this.#end = this.#started + wait * 1000
    this.#isShort = wait > 0 && wait < 1
    // Usually the first request doesn't wait, so that the caller knows at once who holds the lock. But many
    // jobs start at the same time, and have to share the quota.
    this.#waiting = Boolean(claim.job) && !onWait && enclosingTokens(claim.lock, signal).length === 0
    this.#newRequest()
  }

  run() {
    return this.#gateway.whileRetrying(this.#run())
  }

  async #run() {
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
      if (this.#inDoubt) await this.#abandon().catch(() => {})
      throw error
    }
  }

  // abandon releases the lock in case it was acquired. If that fails, the lock expires. The release also ends a
  // request that still waits at the gateway, because a load balancer hides that the client has left.
  async #abandon() {
    const claim = this.#claim
    const findsSlot = claim.slots && !claim.slot
    const timeout = findsSlot ? findSlotTimeout : abandonTimeout
    if (findsSlot && this.#mayStillWait()) await this.#endWaitForSlots().catch(() => {})

    // Only another acquire tells which slot a lost response has named. Its own response may be lost too.
    if (findsSlot) await claim.extend({ ...claim.request('POST', shortestTTL), timeout })
    await this.#gateway.send({ ...claim.request('DELETE'), timeout })
  }

  /** Reports whether a request may be waiting at the gateway. Its time is rounded up by less than a second. */
  #mayStillWait() {
    return this.#hasWaited && this.left() > -1000
  }

  /** Releases the first slot, which ends the wait for all of them. */
  async #endWaitForSlots() {
    const [first] = candidates(this.#claim.name, this.#claim.slots)
    await this.#gateway.send({ ...this.#claim.request('DELETE'), path: `${lockPath(first)}/lease`, timeout: findSlotTimeout })
  }

  /** Returns how long the next request may wait at the gateway, which takes only whole seconds. */
  #nextWait() {
    // Without a place in the line, a short wait would never get a busy lock.
    if (this.#isShort && !this.#hasWaited && this.left() > 0) return 1
    return Math.round(Math.min(this.left(), longestWait) / 1000)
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
    const wait = this.#nextWait()
    if (this.#waiting && wait > 0) {
      this.#hasWaited = true
      headers.Prefer = `wait=${wait}`
      timeout += wait * 1000
      afterCancel /= 10 // it only has to arrive: the release that follows ends its wait
    }
    await linger(this.#signal, afterCancel, (signal) => this.#send({ ...this.#request, headers, timeout }, signal))
    this.#signal?.throwIfAborted()
    // Much of the lease may be over already.
    while (this.#isRenewalDue()) await this.#renewBeforeWork()
  }

  /** @returns {boolean} */
  #isRenewalDue() {
    return since(this.#claim.renewed) > this.#claim.ttl / 3
  }

  /**
   * Renews the lease once, and counts a failed start. A rate limit doesn't count, since it ends by itself.
   * @returns {Promise<void>}
   */
  async #renewBeforeWork() {
    try {
      await this.#send(this.#claim.request('PATCH'), this.#signal)
    } catch (error) {
      if (error?.code !== 'lock_rate_limited') this.#countFailedStart(error?.message)
      throw error
    }
    if (this.#isRenewalDue()) this.#countFailedStart('it took over a third of the TTL')
  }

  /**
   * Throws an error if this was the last start that may fail.
   * @param {string} reason
   */
  #countFailedStart(reason) {
    this.#failedStarts++
    if (this.#failedStarts < maxFailedStarts) return
    throw new Error(`the work can't start, because the lease couldn't be renewed in time (${reason}): check the network, or use a longer TTL`)
  }

  // withinWait shortens the timeout of a request, so that it ends soon after the wait.
  withinWait(timeout) {
    return Math.max(1, Math.min(timeout, this.left() + overtime))
  }

  // send sends a request that acquires or renews the lease, within the time to wait.
  async #send(request, signal) {
    const sent = performance.now()
    const note = ({ at, job }) => {
      const granted = this.#waiting ? performance.now() : sent // the request may have waited at the gateway
      this.grantedAt = at
      this.waitedSince = at - (granted - this.#started)
      if (request.method === 'POST') this.jobState = job
    }
    try {
      note(await this.#claim.extend({ ...request, timeout: this.withinWait(request.timeout) }, signal))
    } catch (error) {
      note({ at: Date.parse(error?.job?.now), job: error?.job })
      throw error
    }
    this.#inDoubt = true
  }

  // pause waits before the next attempt. It throws the error if there is no point in trying again.
  async #pause(error) {
    this.#hostKnown ||= !isUnknownHost(error)
    const delay = error instanceof LockHeldError ? this.#noteHeld(error) : this.#noteFailure(error)
    this.#signal?.throwIfAborted()
    if (this.#isFinal(error)) throw error
    if (error instanceof LockHeldError && await this.#isNested()) {
      this.nested = true
      error.message += ': the caller already runs under this lock, so it would wait for itself'
      throw error
    }
    if (error.message !== this.#reason) this.#onWait?.(error)
    this.#reason = error.message
    await sleep(Math.min(delay, this.left()), { signal: this.#signal })
  }

  #isFinal(error) {
    const misspelled = !this.#hostKnown && this.#end === Infinity && performance.now() - this.#started >= longestLookup
    const isDone = error.code === 'lease_limit_reached' && this.#claim.job?.otherRun(error, this)
    const tooSlow = this.#failedStarts >= maxFailedStarts
    return this.#claim.contact.isHopeless(error) || isDone || misspelled || tooSlow || this.left() <= 0
  }

  // isNested reports whether the caller would wait for itself: it runs under the lock, or under all of its
  // slots. It asks the gateway, because an enclosing lease may have ended, or belong to another project.
  async #isNested() {
    const names = candidates(this.#claim.name, this.#claim.slots)
    if (names.some((name) => enclosingTokens(name, this.#signal).length === 0)) return false
    const isOwn = async (name) => {
      const lock = await this.#gateway.send({ method: 'GET', path: lockPath(name), timeout: overtime }, this.#signal)
      return enclosingTokens(name, this.#signal).includes(lock.fencing_token)
    }
    return Promise.all(names.map(isOwn)).then((own) => own.every(Boolean), () => false)
  }

  // waited returns how long ago the call began.
  waited() {
    return performance.now() - this.#started
  }

  // left returns how much longer to wait for the lock.
  left() {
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
    // A first request that waits has no response to show that it has arrived.
    const mayHaveWaited = performance.now() - this.#sent >= 1000 && !stoppedAtProxy(error) && !isMismatch(error)
    if (this.#waiting && (this.#inDoubt || mayHaveWaited)) this.#claim.contact.reached = true
    return retryDelay(error, this.left()) + Math.min(this.#failures - 1, 4) * 1000
  }
}
