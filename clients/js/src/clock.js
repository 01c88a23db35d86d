// Times in this package are in milliseconds unless noted otherwise.

import { setMaxListeners } from 'node:events'

// now reads both the monotonic clock and the wall clock. Neither is enough alone, because the monotonic clock stops
// while a Linux machine is suspended and the wall clock can be set back.
export function now() {
  return { monotonic: performance.now(), wall: Date.now() }
}

// since returns the time elapsed since moment, according to whichever clock has advanced more.
export function since(moment) {
  return Math.max(performance.now() - moment.monotonic, Date.now() - moment.wall)
}

// sleep waits for the given time or until the signal aborts. With ref: false, it doesn't keep the process alive.
/** @type {(time: number, options?: { signal?: AbortSignal, ref?: boolean }) => Promise<void>} */
export async function sleep(time, { signal, ref = true } = {}) {
  if (signal?.aborted) return
  await new Promise((resolve) => {
    const timer = setTimeout(wake, time)
    if (!ref) timer.unref()
    const ignore = onAbort(signal, wake)
    function wake() {
      clearTimeout(timer)
      ignore()
      resolve()
    }
  })
}

// onAbort calls callback when the signal aborts. It returns a function that removes the listener.
export function onAbort(signal, callback) {
  if (!signal) return () => {}
  setMaxListeners(0, signal) // many locks can share a signal, which would trigger Node's leak warning
  signal.addEventListener('abort', callback)
  return () => signal.removeEventListener('abort', callback)
}

// linger lets `action` continue briefly after a cancellation. It calls `action` with a new signal that aborts `time` ms
// after the given signal does. If the given signal has already aborted, the delay starts now.
export async function linger(signal, time, action) {
  const later = new AbortController()
  let timer
  const start = () => { timer = setTimeout(() => later.abort(), time) }
  const ignore = onAbort(signal, start)
  if (signal?.aborted) start()
  try {
    return await action(later.signal)
  } finally {
    clearTimeout(timer)
    ignore()
  }
}

// afterIdle is like setTimeout, except that each event loop stall counts as one second at most. A blocked process can't
// read a response, so a long stall shouldn't make a request time out. It returns a function that cancels the timer.
export function afterIdle(time, callback) {
  let timer
  const wait = (left) => { timer = left > 1000 ? setTimeout(() => wait(left - 1000), 1000) : setTimeout(callback, left) }
  wait(time)
  return () => clearTimeout(timer)
}

// jitter randomizes a duration by up to 10% so that workers that started together don't stay in lockstep.
export function jitter(time) {
  return between(0.9 * time, 1.1 * time)
}

// retryDelay returns how long to wait after a failed request. The delay is 100 ms to 1 s, plus the response's
// Retry-After if that still leaves time for another attempt.
export function retryDelay(error, left) {
  const delay = between(100, 1000)
  const longer = delay + 1000 * (error?.retryAfter ?? 0)
  return longer < left ? longer : delay
}

function between(shortest, longest) {
  return shortest + Math.random() * (longest - shortest)
}
