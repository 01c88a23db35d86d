// Holds a lock with the JavaScript client. In the variant kept, the acquire finds an idle connection.

import { once } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import threads from 'node:worker_threads'

import './resolver.cjs'

// On a busy machine, the renewing thread would save a lock now and then, and so hide a fault.
threads.Worker = class { constructor() { throw new Error('no threads') } }
syncBuiltinESMExports()

const { Locks } = await import(pathToFileURL(process.argv[2]))
const { LOCKS_URL, LOCKS_KEY, LOCK, TTL, WAIT, VARIANT } = process.env
const locks = new Locks({ url: LOCKS_URL, key: LOCKS_KEY })

if (VARIANT === 'kept') {
  await locks.get(LOCK)
  await setTimeout(6000) // Node's own agent would have closed the connection by now
  console.log('connected')
  await once(process.stdin, 'data')
}

/** @param {{ signal: AbortSignal }} held */
async function work({ signal }) {
  console.log('holding')
  signal.addEventListener('abort', () => console.log('lost'))
  await once(process.stdin, 'data')
  process.stdin.destroy()
}

if (VARIANT === 'job') await locks.once(LOCK, { ttl: Number(TTL), every: 3600 }, work)
else await locks.withLock(LOCK, { ttl: Number(TTL), wait: Number(WAIT) }, work)
