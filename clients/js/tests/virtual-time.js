import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'

// inVirtualTime runs a test with fake clocks that jump to the next timer whenever the test is idle. The
// test can read clock.time (seconds since the start) and set clock.offset (seconds by which the wall
// clock is ahead of the monotonic clock). The test fails if any timers are still pending at the end.
export async function inVirtualTime(t, play) {
  const clock = { time: 0, offset: 0 }
  const timers = new Set()
  t.mock.method(performance, 'now', () => clock.time * 1000)
  t.mock.method(Date, 'now', () => (clock.time + clock.offset) * 1000)
  t.mock.method(globalThis, 'clearTimeout', (timer) => timers.delete(timer))
  t.mock.method(globalThis, 'setTimeout', (callback, delay) => {
    const timer = { at: clock.time + Math.max(delay, 1) / 1000, callback, unref: () => timer }
    timers.add(timer)
    return timer
  })

  let over = false
  const end = () => { over = true }
  const result = play(clock)
  result.then(end, end)
  while (await setImmediate(true) && !over) {
    const next = [...timers].sort((a, b) => a.at - b.at)[0]
    assert(next, 'the test is stuck: it has not finished and no timers are pending')
    timers.delete(next)
    clock.time = next.at
    next.callback()
  }
  await result
  assert.equal(timers.size, 0, 'timers are still pending after the test')
}
