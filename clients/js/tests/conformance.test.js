// Runs the scenarios that all clients must pass. ../../conformance/README.md describes them.

import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'

import { LockHeldError, LockLostError, Locks, NotRecordedError, ResponseError, WorkTimeoutError } from '../index.js'
import { onAbort, sleep } from '../src/clock.js'
import { parseURLs } from '../src/settings.js'
import { inVirtualTime } from './virtual-time.js'

const load = (name) => JSON.parse(readFileSync(new URL(`../../conformance/${name}`, import.meta.url), 'utf8'))
const suite = load('scenarios.json')
const listSuite = load('gateways.json')
const responses = { ...suite.responses, ...listSuite.responses }

const dir = mkdtempSync(join(tmpdir(), 'conformance-'))
const keyFile = join(dir, 'key')
after(() => rmSync(dir, { recursive: true }))

for (const scenario of [...suite.scenarios, ...listSuite.scenarios]) {
  test(scenario.name, (t) => inVirtualTime(t, (clock) => play(t, scenario, clock)))
}

test('lists of URLs', () => {
  for (const { text, urls, error } of listSuite.lists) {
    if (urls) assert.deepEqual(parseURLs(text), urls, text)
    else assert.throws(() => new Locks({ url: text, key: 'sk-key' }), { name: 'TypeError', message: error }, text)
  }
})

const urlOf = (gateway) => `https://gw${gateway}.example.com`
const gatewaysIn = (text) => [...text.matchAll(/gw(\d)\.example\.com/g)].map(([, number]) => Number(number))

const workError = new Error('the work failed')

const isResult = {
  ok: (error) => error === undefined,
  'work failed': (error) => error === workError,
  lost: (error) => error instanceof LockLostError,
  held: (error) => error instanceof LockHeldError && error.holder === 'cron-2 pid 4711' && error.acquiredAt < error.availableAt,
  error: (error, status) => error instanceof (status ? ResponseError : Error) && !(error instanceof LockHeldError) && error.status === status,
  done: (error) => error === undefined,
  running: (error) => error === undefined,
  unwatched: (error) => error === undefined,
  nested: (error) => /wait for itself/.test(error),
  canceled: (error) => error?.name === 'AbortError',
  interrupted: (error) => error?.name === 'AbortError',
  'timed out': (error) => error instanceof WorkTimeoutError,
  'not recorded': (error) => error instanceof NotRecordedError
}

// Node's timers take at least a millisecond.
const isWithin = (time, [from, to]) => time > from - 0.01 && time < to + 0.01

async function play(t, { ttl, wait, once, every, overdue, slots, gateways = 1, work = {}, ...scenario }, clock) {
  const problems = [] // collected rather than thrown, because the client would catch errors from the fake gateway
  const check = (ok, problem) => { if (!ok) problems.push(`after ${clock.time} s: ${problem}`) }
  for (const { at, moves } of scenario.wall_clock ?? []) setTimeout(() => { clock.offset = moves }, at * 1000)
  const job = { period: once ?? every / 2, overdue: scenario.corrected_overdue ?? overdue ?? 1.5 * every, failed: false }
  const gateway = scriptedGateway(scenario.requests, { ttl: ttl ?? scenario.default_ttl ?? 30, job, slots, gateways }, clock, check)
  writeFileSync(keyFile, 'sk-key')
  if (scenario.new_key) setTimeout(() => writeFileSync(keyFile, 'sk-new'), scenario.new_key * 1000)
  const url = Array.from({ length: gateways }, (_, i) => urlOf(i + 1)).join(',')
  const locks = new Locks({ url, keyFile, fetch: gateway.fetch })
  const caller = new AbortController()
  if (scenario.cancel) setTimeout(() => caller.abort(), scenario.cancel * 1000)
  process.env.LOCKS_HELD = scenario.locks_held ?? ''
  let told
  const warned = []
  const changes = []
  t.mock.method(process, 'emitWarning', (text) => {
    if (/a renewal was refused/.test(text)) warned.push(clock.time)
    if (/changed to the gateway/.test(text)) changes.push(gatewaysIn(text)[0])
  })

  async function call(action) {
    const options = { ttl, wait, slots, workTimeout: scenario.work_timeout, signal: caller.signal, onWait: scenario.on_wait && (() => {}) }
    if (!job.period) return locks.withLock('nightly-report', options, action)
    const run = await locks.once('nightly-report', { ...options, period: once, every, overdue, holder: 'cron-1' }, action)
    const by = { done: 'cron-2', running: 'cron-2 pid 4711' }[scenario.result] ?? 'cron-1'
    check(run.ran === (by === 'cron-1') && run.by === by && Boolean(run.unwatched) === (scenario.result === 'unwatched'), `unexpected run: ${JSON.stringify(run)}`)
    check(run.offSchedule === scenario.off_schedule, `unexpected run: ${JSON.stringify(run)}`)
    check(scenario.result === 'running' ? run.startedAt && !run.endedAt : run.startedAt <= run.endedAt, `unexpected run: ${JSON.stringify(run)}`)
  }

  const error = await call(async ({ signal, lease }) => {
    check(work.takes, 'the work started, want it not to run')
    check(lease.fencingToken === Number.MAX_SAFE_INTEGER, `the fencing token is ${lease.fencingToken}, want 2^53-1`)
    check(lease.slot === scenario.slot && lease.name === `nightly-report${slots ? `.slot-${scenario.slot}` : ''}`, `the work got the wrong lease: ${lease.name}, slot ${lease.slot}`)
    const ignore = onAbort(signal, () => { told = clock.time })
    await sleep(work.takes * 1000, { signal: work.ignores_loss ? undefined : signal })
    ignore()
    Object.assign(job, { ended: clock.time, failed: work.fails || scenario.told })
    if (work.fails) throw Object.assign(workError, { exitCode: work.exit_code })
  }).catch((error) => error)

  check(isResult[scenario.result](error, scenario.status), `got ${error}, want the result "${scenario.result}"`)
  check(error?.position === scenario.position && /, 3rd in line$/.test(error) === (scenario.position === 3), `wrong queue position in ${error}, want ${scenario.position}`)
  check(scenario.told ? isWithin(told, scenario.told) : told === undefined, `the work was told to stop after ${told} s, want ${scenario.told ?? 'never'}`)
  const warnings = scenario.warned ?? []
  check(warned.length === warnings.length && warned.every((time, i) => isWithin(time, warnings[i])), `warned about refused renewals at [${warned}] s, want ${JSON.stringify(warnings)}`)
  check(isWithin(clock.time, scenario.returns ?? [0, Infinity]), `the call returned, want it to return within [${scenario.returns}] s`)
  check(gateway.isDone(), 'an expected request was never sent')
  assert.deepEqual(problems, [])
  assert.deepEqual(changes, scenario.changes ?? [], 'the logged changes of gateway')
  if (scenario.tried) assert.deepEqual([gatewaysIn(error.message), gatewaysIn(error.stack)], [scenario.tried, scenario.tried], error.stack)
}

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/

// Maps a request's method and its path after /locks/nightly-report to an operation name.
const operations = {
  'POST /lease': 'acquire', 'PATCH /lease': 'renew', 'DELETE /lease': 'release', 'GET ': 'read',
  'GET .done': 'read mark', 'DELETE .done': 'free mark', 'POST .done/lease': 'write mark',
  'PATCH .slot-2/lease': 'renew slot 2', 'DELETE .slot-2/lease': 'release slot 2', 'GET .slot-1': 'read slot 1',
  'DELETE .slot-1/lease': 'release slot 1'
}

const failures = {
  'broken connection': 'ECONNRESET', 'refused connection': 'ECONNREFUSED',
  'unknown host': 'ENOTFOUND', 'untrusted certificate': 'DEPTH_ZERO_SELF_SIGNED_CERT'
}

function scriptedGateway(steps, { ttl, job, slots, gateways }, clock, check) {
  let next = 0 // the index of the next step
  let repeating = false // whether that step repeats and has already matched a request
  const last = {} // the last request: its id, and when it ended
  const tokens = {} // the lock token for each path

  // checkJob checks a request's X-Volcano-Job header.
  function checkJob(operation, { 'X-Volcano-Job': header = '', 'X-Volcano-Lock-Holder': worker }) {
    const run = 'started=2026-12-17T09:17:32.964Z; ago='
    const texts = { acquire: 'start', 'report success': `succeeded; period=${Math.ceil(job.period)}; ${run}`, release: job.failed && `failed; ${run}` }
    const overdue = job.overdue ? `; overdue=${Math.ceil(job.overdue)}` : ''
    const want = job.period && texts[operation] ? texts[operation] + overdue : ''
    const [, ago] = /ago=([\d.]+)/.exec(header) ?? []
    check(header.replace(/(?<=ago=)[\d.]+/, '') === want, `${operation} has X-Volcano-Job: ${header}, want ${want}`)
    check(!ago || (isWithin(clock.time - ago, [job.ended, job.ended]) && worker === 'cron-1'), `${worker} reported that the run ended ${ago} s ago, want cron-1 and an end at ${job.ended} s`)
  }

  function checkLeaseRequest({ send: operation, again, prefer, reason, ttl: seconds = ttl }, path, headers, body) {
    const { 'X-Volcano-Request-Id': id, 'X-Volcano-Lock-Token': token, 'X-Volcano-Lock-Holder': holder } = headers
    checkJob(operation, headers)
    check(headers['X-Volcano-Job-Reason'] === reason, `${operation} has the reason ${headers['X-Volcano-Job-Reason']}, want ${reason}`)
    const isMark = operation === 'write mark'
    check(uuid.test(id) && (repeating || Boolean(again)) === (id === last.id), `${operation} has the request id ${id} after ${last.id}, want a UUID reused only on retries`)
    check(uuid.test(token) && token === (tokens[path] ??= token), `${operation} has the lock token ${token} after ${tokens[path]}, want the same UUID each time`)
    check(headers.Prefer === prefer, `${operation} has Prefer: ${headers.Prefer}, want ${prefer}`)
    check(operation !== 'acquire' || holder, 'acquire names no holder')
    check(!isMark || holder === 'cron-1 (started 2026-12-17T09:17:32.964Z)', `the mark has an unexpected holder: ${holder}`)
    const lease = JSON.stringify({ ttl_seconds: isMark ? job.period : seconds, slots: operation === 'acquire' ? slots : undefined })
    check(body === (/^(release|report)/.test(operation) ? undefined : lease), `${operation} has an unexpected body: ${body}`)
    last.id = id
  }

  async function fetch(url, { method, headers, body, redirect, signal }) {
    const { origin, pathname } = new URL(url)
    const path = pathname.replace('/locks/nightly-report', '')
    const isReport = headers['X-Volcano-Job']?.startsWith('succeeded')
    const operation = isReport ? 'report success' : operations[`${method} ${path}`]
    if (repeating && (steps[next].send !== operation || clock.time >= steps[next].until)) {
      next++
      repeating = false
    }
    const step = steps[next]
    check(step?.send === operation, `unexpected request: ${operation}`)
    if (step?.send !== operation) throw new TypeError('fetch failed')

    const isOnTime = repeating ? isWithin(clock.time - last.end, step.every ?? [0.1, 1]) : isWithin(clock.time, step.at)
    check(isOnTime, `got ${operation}, want it at ${step.at}`)
    check(origin === urlOf(step.to ?? 1), `${operation} went to ${origin}, want gateway ${step.to ?? 1}`)
    check(headers.Authorization === `Bearer ${readFileSync(keyFile)}` && redirect === 'manual', `${operation} has the wrong credential, or follows redirects`)
    const wantedHeaders = {
      'User-Agent': 'project-locks-js',
      'Content-Type': body && 'application/json',
      'X-Volcano-Gateways': gateways > 1 ? String(gateways) : undefined
    }
    for (const [name, want] of Object.entries(wantedHeaders)) {
      check(headers[name] === want, `${operation} has ${name}: ${headers[name]}, want ${want}`)
    }
    check(operation !== 'free mark' || headers['If-Match'] === '"7"', 'free mark lacks If-Match: "7", so it could free any mark')
    if (url.endsWith('/lease')) checkLeaseRequest(step, path.replace(/\.slot-\d/, ''), headers, body)

    repeating = step.until !== undefined
    if (!repeating) next++
    last.end = clock.time
    if (failures[step.get] && step.after) await sleep(step.after * 1000)
    if (failures[step.get]) throw new TypeError('fetch failed', { cause: { code: failures[step.get] } })
    await sleep(step.get === 'no response' ? Infinity : (step.after ?? 0) * 1000, { signal })
    last.end = clock.time
    signal.throwIfAborted()
    const { status, headers: more, body: json, text = json && JSON.stringify(json) } = responses[step.get]
    return new Response(text, { status, headers: more })
  }

  return { fetch, isDone: () => next + repeating === steps.length }
}
