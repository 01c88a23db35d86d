-- Writes leases and keeps the project's sorted sets in sync. Runs after records.lua.
--
-- KEYS  1 fence  2 leases  3 names; the script that follows may have more

local fence_key, index_key, names_key = KEYS[1], KEYS[2], KEYS[3]
local LOCK_START = #'{00000000-0000-0000-0000-000000000000}:lease:' + 1 -- where the lock's name starts in a lease's Redis key
local LATEST_RESTORE = 120 -- seconds after a recovery pause during which releases still leave tombstones

-- write_even_if_full lets the script write even if Redis is out of memory. Redis checks for free memory only on a
-- script's first write. PERSIST needs no memory, so it passes that check, and all later writes are allowed.
local function write_even_if_full() redis.call('PERSIST', fence_key) end

-- index adds leases to the sorted sets and returns how many weren't already there.
local function index(leases)
  local entries = {}
  for i = 1, #leases do
    entries[2 * i - 1] = format('%d', leases[i].expires + GRACE)
    entries[2 * i] = string.sub(leases[i].key, LOCK_START)
  end
  local added = redis.call('ZADD', index_key, unpack(entries))
  if added > 0 then
    for i = 1, #entries, 2 do entries[i] = '0' end
    redis.call('ZADD', names_key, unpack(entries))
  end
  return added
end

local function unindex(...)
  redis.call('ZREM', index_key, ...)
  redis.call('ZREM', names_key, ...)
end

-- keep_indexes extends the TTL of the sorted sets so that they outlive any lease granted in the next minute.
local function keep_indexes(ms)
  local later = format('%d', ms + 60000 + MAX_LIFETIME + GRACE)
  redis.call('PEXPIREAT', index_key, later)
  redis.call('PEXPIREAT', names_key, later)
end

local function write_lease(lease)
  redis.call('SET', lease.key, lease.owner .. (lease.awaited and '+' or '') .. describe(lease),
    'PXAT', format('%d', lease.expires + GRACE + TAKEOVER_WINDOW))
end

-- mark_released writes a tombstone so that a released lease can't be restored. To step(), the tombstone looks like a
-- lease that expired in 1970.
local function mark_released(lease)
  redis.call('SET', lease.key, '00000000-0000-0000-0000-000000000000 ' .. lease.fence .. ' 0 0 ', 'EX', LATEST_RESTORE)
end

-- announce_freed tells all gateways that this lease and all earlier ones on the lock have ended. They remember that
-- until the lease's expiry. The message includes the database number, because all databases on a Redis server share the
-- channel.
--
-- Pass a real fencing token only if an operator asked to free the lock. The message is sent without waiting for
-- replicas, and even a primary that has been replaced can send it. It could therefore end a lease that is still valid
-- on the new primary.
local function announce_freed(database, lease)
  redis.pcall('PUBLISH', 'locks:released', format('freed %s %s %d %s', database, lease.fence, lease.expires, lease.key))
end
