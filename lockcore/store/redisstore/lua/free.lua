-- Frees up to 1000 of a project's locks.
--
-- KEYS  as in write.lua
-- ARGV  1 key prefix of the project's lease records  2 database number
-- Returns the number of index entries remaining and the number of locks that were held.

local seconds, micros = clock()
local ms = seconds * 1000 + micros / 1000
local held = 0
local entries = redis.call('ZRANGE', index_key, 0, 999, 'WITHSCORES')
for i = 1, #entries, 2 do
  local key = ARGV[1] .. entries[i]
  local intact, lease = pcall(read_lease, key, redis.call('MGET', key)[1])
  redis.call('DEL', key)
  unindex(entries[i])
  if intact and lease then announce_freed(ARGV[2], lease) end
  if tonumber(entries[i + 1]) > ms then held = held + 1 end
end
return {redis.call('ZCARD', index_key), held}
