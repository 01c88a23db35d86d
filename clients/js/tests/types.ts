// Checks that typical code compiles against index.d.ts. This file is type-checked by tsc but never run.

import { type Lease, type Lock, LockHeldError, LockLostError, Locks, ResponseError } from '../index.js'

const url: string | undefined = 'https://api.example.com' // like process.env.LOCKS_URL
const locks = new Locks({ url, key: 'sk-key', fetch })

const written: number = await locks.withLock('report', async ({ signal, lease }) => write(signal, lease.fencingToken))
const name: string = await locks.withLock('report', { ttl: 30, wait: 60, signal: AbortSignal.timeout(1) }, ({ lease }) => lease.name)

async function write(signal: AbortSignal, token: number) {
  signal.throwIfAborted()
  return token
}

try {
  await using lease: Lease = await locks.acquire('report', { holder: name, onWait: (reason) => console.log(reason.message) })
  if (lease.remaining > written) await lease.release()
} catch (error) {
  if (error instanceof LockHeldError) console.log(error.holder, error.acquiredAt?.getTime(), error.availableAt, error.status)
  else if (error instanceof LockLostError) console.log(error.cause, error.workError)
  else if (error instanceof ResponseError) console.log(error.status, error.code, error.requestId, error.retryAfter)
}

const run = await new Locks({ url, keyFile: 'token' }).once('report', { period: 72_000, workTimeout: 7200 }, () => written)
console.log(run.ran ? run.result.toFixed() : run.by, run.startedAt, run.endedAt)

const turn = await locks.once('report', { every: 86_400, overdue: 345_600, ttl: 15 }, () => written)
if (!turn.ran && turn.offSchedule) console.log(turn.by)
console.log(turn.ran ? turn.endedAt.getTime() : turn.endedAt?.getTime(), turn.unwatched)
await locks.forget('report')

const lock: Lock = await locks.get('report')
if (lock.held) await locks.free(lock.name, lock.fencingToken)
for await (const { name, holder, acquiredAt, expiresAt } of locks.list('report:')) console.log(name, holder, acquiredAt, expiresAt)

// @ts-expect-error: the times are in seconds
locks.acquire('report', { ttl: '30s' })
// @ts-expect-error: the key is missing
new Locks({ url })
// @ts-expect-error: a free lock has no fencing token
lock.fencingToken
