import { Acquisition } from './acquire.js'
import { Claim } from './claim.js'
import { now } from './clock.js'
import { toDate } from './errors.js'
import { Gateway, lockPath } from './gateway.js'
import { Lease } from './lease.js'
import { Mark } from './mark.js'

const lockOptions = ['ttl', 'wait', 'workTimeout', 'holder', 'signal', 'onWait']

export class Locks {
  #gateway

  constructor(options) {
    this.#gateway = new Gateway(options)
  }

  async withLock(name, options, work) {
    if (typeof options === 'function' && !work) return this.withLock(name, {}, options)
    checkWork(work)
    const { claim } = await this.#acquire(name, options)
    return hold(claim, options.signal, (lease) => timed(claim, lease, work))
  }

  async once(name, { period, ...options }, work) {
    checkWork(work)
    const mark = new Mark(this.#gateway, name, period)
    const { claim, acquisition } = await this.#acquire(name, options)
    return hold(claim, options.signal, async (lease) => {
      const done = await mark.recentRun(acquisition, lease.signal)
      if (done) return { ran: false, ...done }
      lease.signal.throwIfAborted()
      const result = await timed(claim, lease, work)
      lease.signal.throwIfAborted() // work that was told to stop may have left something undone
      claim.succeeded = true
      return { ran: true, result, ...(await mark.record(claim.holder, new Date(acquisition.grantedAt), options.signal)) }
    })
  }

  async acquire(name, options = {}) {
    const { claim } = await this.#acquire(name, options)
    claim.working = now()
    return new Lease(claim, options.signal, { cancelsWork: false })
  }

  async #acquire(name, options) {
    const unknown = Object.keys(options).find((option) => !lockOptions.includes(option))
    if (unknown) throw new TypeError(`unknown option ${unknown}: use ${lockOptions.join(', ')}`)
    const claim = new Claim(this.#gateway, name, options)
    const acquisition = new Acquisition(this.#gateway, claim, options)
    await acquisition.run()
    return { claim, acquisition }
  }

  async get(name) {
    return toLock({ ...(await this.#gateway.send({ method: 'GET', path: lockPath(name) })), key: name })
  }

  async *list(prefix = '') {
    let cursor = ''
    do {
      const query = new URLSearchParams({ prefix, limit: '1000', cursor })
      const page = await this.#gateway.send({ method: 'GET', path: `/locks?${query}` })
      yield* page.locks.map(toLock)
      cursor = page.next_cursor
    } while (cursor)
  }

  async free(name, fencingToken) {
    await this.#gateway.free(name, fencingToken)
  }
}

function checkWork(work) {
  if (typeof work !== 'function') throw new TypeError('the work has to be a function, after the options')
}

// hold renews a lease while an action runs, and releases it afterwards.
async function hold(claim, caller, action) {
  const lease = new Lease(claim, caller, { cancelsWork: true })
  try {
    const result = await action(lease)
    await lease.release()
    return result
  } catch (error) {
    await lease.release().catch((lost) => {
      if (error !== lost && error?.cause !== lost) lost.workError = error
      throw lost
    })
    throw error
  }
}

// timed runs the work under its timeout.
async function timed(claim, lease, work) {
  claim.working = now()
  try {
    return await work({ signal: lease.signal, lease })
  } finally {
    if (claim.untilTimeout() > 0) claim.working = undefined // otherwise the release reports the timeout
  }
}

function toLock({ key, held, holder, acquired_at: acquired, expires_at: expires, fencing_token: fencingToken }) {
  if (!held) return { name: key, held: false }
  return { name: key, held, holder, acquiredAt: toDate(acquired), expiresAt: toDate(expires), fencingToken }
}
