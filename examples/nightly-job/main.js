// @ts-check

// A JavaScript version of the job in this directory's crontab. Start it nightly on several machines, and only one of
// them runs the job.
import { Locks } from '@project-locks/client'

const hour = 3600
const locks = new Locks({ url: process.env.LOCKS_URL, key: process.env.LOCKS_KEY })

// A job that is interrupted doesn't count as done.
const shutdown = new AbortController()
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => shutdown.abort())

const options = { every: 24 * hour, workTimeout: 2 * hour, signal: shutdown.signal }
const run = await locks.once('nightly-report', options, ({ lease }) => {
  console.log('writing the report, with the fencing token', lease.fencingToken)
})
if (!run.ran) console.log(`nothing to do: ${run.by} started it at ${run.startedAt.toISOString()}`)
