import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { Locks } from '../index.js'
import { reply } from './fake-gateway.js'

// fetch echoes the request's URL and Authorization header in the holder field.
const fetch = async (url, { headers }) => reply(200, { held: true, holder: `${url} ${headers.Authorization}` })
const wantKey = async (locks, key) => assert.equal((await locks.get('job')).holder, `https://a.example/locks/job Bearer ${key}`)

test('Locks: cleans up a pasted URL and key', async () => {
  for (const [url, key] of [
    ['"https://a.example/"', "'sk-key'"],
    ['\ufeffhttps://a.example\r', '\ufeffsk-key\r\n'],
    ['https://a.example # test', '"sk-key" # test'],
    [new URL('https://a.example/?tab=api'), 'Bearer sk-key']
  ]) {
    await wantKey(new Locks({ url, key, fetch }), 'sk-key')
  }
})

test('keyFile: picks up a rotated key', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'locks-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const options = { url: 'https://a.example', keyFile: join(dir, 'token'), fetch }
  assert.throws(() => new Locks(options), { message: "the key file can't be used: ENOENT" })
  writeFileSync(options.keyFile, 'k0')
  const locks = new Locks(options)
  for (const [content, key] of [
    ['\ufeff# rotated daily\r\n\r\nk1\r\n', 'k1'],
    ['', 'k1'],
    [Buffer.from('\ufeffk2\r\n', 'utf16le'), 'k2']
  ]) {
    writeFileSync(options.keyFile, content)
    await wantKey(locks, key)
  }
})
