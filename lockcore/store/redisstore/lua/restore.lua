-- Restores a batch of one project's locks from a gateway's memory. Runs after memory.lua and merge.lua.
--
-- KEYS  1 to 3 as in write.lua, then each lock's lease key
-- ARGV  1 start of the epoch in microseconds
--       2 memory ceiling in bytes, above which releases aren't written (0 to never write them, -1 to always write them)
--       Then each lock's record, and optionally a deadline in microseconds after which the script does nothing.
-- Returns the time in microseconds, three counts (leases restored, conflicts, and leases ended by a release), and the
-- 0-based index of each release that wasn't written.

local seconds, micros = clock()
local now = seconds * 1000000 + micros
local ms = math.floor(now / 1000)
local deadline = tonumber(ARGV[#KEYS])
if deadline and now >= deadline then return {now, 0, 0, 0} end

local last = whole(redis.call('GET', fence_key) or '0', 'fence record')
local restored, conflicts, freed = 0, 0, 0
local omitted = {}

-- memory() returns nil if scripts aren't allowed to call INFO. In that case, rely on the gateway's earlier memory check.
local ceiling = tonumber(ARGV[2])
local releases_fit = ceiling < 0 or ceiling > 0 and (memory() or 0) <= ceiling

-- granted_again reports whether a lease from the gateway's memory conflicts with the one in Redis. That is the case if
-- the lock was granted to another owner during this epoch.
local function granted_again(remembered, found)
  return remembered.expires > 0 and found and found.owner ~= remembered.owner
    and tonumber(found.fence) > math.max(tonumber(ARGV[1]), tonumber(remembered.fence))
end

-- release frees a lock and normally leaves a tombstone. If memory is short, it just deletes the lease. Otherwise,
-- replacing other gateways' leases with tombstones could keep Redis full.
local function release(found, lease, position)
  local was_held = found and found.expires > 0
  local was_released = found and found.expires == 0
  if found then unindex(string.sub(lease.key, LOCK_START)) end
  if was_held then freed = freed + 1 end
  if releases_fit or was_released then return mark_released(lease) end

  if was_held then redis.call('DEL', lease.key) end
  omitted[#omitted + 1] = position
end

local function restore(found, remembered, position)
  local lock = string.sub(remembered.key, LOCK_START)
  local is_mark = string.sub(lock, -5) == '.done' -- a job's success record guards no work, so replacing it isn't a conflict
  if granted_again(remembered, found) and not is_mark then conflicts = conflicts + 1 end
  last = math.max(last, tonumber(remembered.fence))
  local lease = merge(found, remembered)
  if lease.expires == 0 then return release(found, lease, position) end

  -- Redis may have evicted the lease or either sorted set independently, so repair each one separately.
  if index({lease}) == 0 then redis.call('ZADD', names_key, '0', lock) end
  if lease == remembered then
    write_lease(lease)
    restored = restored + 1
  end
end

write_even_if_full()
for i, value in ipairs(redis.call('MGET', unpack(KEYS, 4))) do
  local key = KEYS[i + 3]
  local intact, found = pcall(read_lease, key, value) -- a corrupt record is safe to skip, because its lock can't be granted
  if intact then restore(found, read_lease(key, ARGV[i + 2]), i - 1) end
end
redis.call('SET', fence_key, format('%d', last))
keep_indexes(ms)
return {now, restored, conflicts, freed, unpack(omitted)}
