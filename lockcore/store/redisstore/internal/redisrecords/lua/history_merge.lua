-- Merges records that have the same key within a segment. history.lua describes the sorted set.
--
-- KEYS  1 {audit}:<name>
-- ARGV  1 lowest key  2 highest key

for key = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local members = redis.call('ZRANGEBYSCORE', KEYS[1], key, key)
  if #members > 4 then -- merging four records or fewer isn't worth the write
    for i = 2, #members do
      members[i] = string.sub(members[i], 9) -- strip the key
    end
    redis.call('ZREMRANGEBYSCORE', KEYS[1], key, key)
    redis.call('ZADD', KEYS[1], key, table.concat(members))
  end
end
return redis.status_reply('OK')
