// The JavaScript callers of TestBalancer_TimedOutWaitersDoNotStallLock. For each call, they print its start and whether it got the lock.
import { setTimeout as sleep } from 'node:timers/promises'

import { Locks } from '../../../clients/js/index.js'

const { LOCKS_URL: url, LOCKS_KEY: key, LOCK = '', SLOTS, CALLERS, DEADLINE_MS, WORK_MS } = process.env
const locks = new Locks({ url, key })
const slots = Number(SLOTS) || undefined

let stopping = false
process.stdin.on('end', () => { stopping = true }).resume()

async function callAgainAndAgain() {
  while (!stopping) {
    const started = Date.now()
    let gotLock = false
    const signal = AbortSignal.timeout(Number(DEADLINE_MS))
    await locks.withLock(LOCK, { slots, signal }, async () => {
      gotLock = true
      await sleep(Number(WORK_MS))
    }).catch((error) => {
      if (!signal.aborted) throw error
    })
    console.log(started, gotLock)
  }
}

await Promise.all(Array.from({ length: Number(CALLERS) }, callAgainAndAgain))
