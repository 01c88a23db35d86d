-- Performs a compare-and-swap on rows of a list; see Swap in the lists package.
--
-- KEYS  1 {audit}{lists}:<list>        hash: '<group>/<name>' -> JSON
--       2 {audit}{lists}:<list>:sizes  hash: group -> row count
-- ARGV  1 maximum rows per group  2 maximum rows in the list  3 '1' to write even if Redis is full
--       4... key, old value and new value of each row; '' for none
-- Returns a code for each row: 0 applied, 1 old value didn't match, 2 row limit reached.

local function swap(key, old, new)
  if (redis.call('HGET', KEYS[1], key) or '') ~= old then
    return 1
  end
  local group = string.match(key, '^[^/]*')
  local size = tonumber(redis.call('HGET', KEYS[2], group)) or 0
  if new == '' then
    redis.call('HDEL', KEYS[1], key)
    if size > 1 then
      redis.call('HSET', KEYS[2], group, size - 1)
    else
      redis.call('HDEL', KEYS[2], group)
    end
    return 0
  end
  if old == '' then
    if size >= tonumber(ARGV[1]) or redis.call('HLEN', KEYS[1]) >= tonumber(ARGV[2]) then
      return 2
    end
    redis.call('HSET', KEYS[2], group, size + 1)
  end
  redis.call('HSET', KEYS[1], key, new)
  return 0
end

if ARGV[3] == '1' then
  redis.call('PERSIST', KEYS[1]) -- Redis checks for free memory only on a script's first write; this one needs none
end

local outcomes = {}
for i = 4, #ARGV, 3 do
  outcomes[#outcomes + 1] = swap(ARGV[i], ARGV[i + 1], ARGV[i + 2])
end
return outcomes
