// Checks that released exports still exist at run time. compat/ checks that index.d.ts still declares them.
// types.ts checks that code using the exports' methods and properties still compiles.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'

import * as client from '@project-locks/client'

const released = new URL('../../../compat/testdata/javascript.txt', import.meta.url)

test('released classes and methods are still exported', () => {
  const names = readFileSync(released, 'utf8').split(/\s+/)
  assert.ok(names.includes('Locks.withLock'))
  for (const [owner, member] of names.map((name) => name.split('.'))) {
    if (owner === 'Locks' || owner.endsWith('Error')) assert.ok(owner in client, owner)
    if (owner === 'Locks' && member) assert.ok(member in client.Locks.prototype, member)
  }
})
