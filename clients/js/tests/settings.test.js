import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { Locks } from '../index.js'
import { reply } from './fake-gateway.js'

// fetch echoes the request's URL and Authorization header in the holder field.
const fetch = async (url, { headers }) => reply(200, { held: true, holder: `${url} ${headers.Authorization}` })
const wantKey = async (locks, key) => assert.equal((await locks.get('job')).holder, `https://a.example/locks/job Bearer ${key}`)

const { files, values } = JSON.parse(readFileSync(new URL('../../conformance/keys.json', import.meta.url), 'utf8'))

test('Locks: cleans up a pasted URL', async () => {
  for (const url of ['"https://a.example/"', '\ufeffhttps://a.example\r', 'https://a.example # test', new URL('https://a.example/?tab=api')]) {
    await wantKey(new Locks({ url, key: 'sk-key', fetch }), 'sk-key')
  }
})

for (const { name, text, key } of values) {
  test(`key: ${name}`, () => wantKey(new Locks({ url: 'https://a.example', key: text, fetch }), key))
}

for (const { name, bytes, key } of files) {
  test(`keyFile: ${name}`, async (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'locks-'))
    t.after(() => rmSync(dir, { recursive: true }))
    const options = { url: 'https://a.example', keyFile: join(dir, 'key'), fetch }
    writeFileSync(options.keyFile, 'sk-old')
    const running = new Locks(options)

    writeFileSync(options.keyFile, bytes, 'latin1')
    await wantKey(running, key ?? 'sk-old')
    if (key) await wantKey(new Locks(options), key)
    else assert.throws(() => new Locks(options), /the key file can't be used/)
  })
}

test("keyFile: the error for a missing file doesn't quote the path", () => {
  assert.throws(() => new Locks({ url: 'https://a.example', keyFile: 'sk-misplaced' }), { message: "the key file can't be used: ENOENT" })
})
