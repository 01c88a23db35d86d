-- Imports one project's leases from another store, following the rules of store.MergeLease.
--
-- KEYS  1 to 3 as in write.lua, then each lock's lease key
-- ARGV  1 last fencing token, then each lock's key and record
-- Returns '' on success. If a lock has a conflicting lease, returns its key without writing anything.

local seconds, micros = clock()
local ms = seconds * 1000 + math.floor(micros / 1000)
local last = math.max(whole(redis.call('GET', fence_key) or '0', 'fence record'), whole(ARGV[1], 'imported fence'))

local merged = {}
for i = 1, #KEYS - 3 do
  local key = KEYS[i + 3]
  local current, lease = read_lease(key, redis.call('MGET', key)[1]), read_lease(key, ARGV[2 * i + 1])
  if phase(current, ms) ~= 'free' then
    if current.owner ~= lease.owner or current.fence ~= lease.fence then return ARGV[2 * i] end
    if current.expires > lease.expires then lease = current end
  end
  merged[i] = lease
end

redis.call('SET', fence_key, format('%d', last)) -- the first write; if Redis is out of memory, the whole import fails here
for _, lease in ipairs(merged) do
  index({lease})
  write_lease(lease)
end
keep_indexes(ms)
return ''
