-- Trims an hour's caller lists to the busiest callers, one batch of projects per run. usage_add.lua describes the keys.
--
-- KEYS  1 {audit}{usage}:periods  2 {audit}{usage}:callers:<hour>
-- ARGV  1 hour  2 callers to keep
-- Returns 1 once the whole hour is compacted, and 0 otherwise. Between runs, the scan position is kept in the 'cursor'
-- field of the callers hash. Readers never see that field, because they look up projects by name.

local counts, bytes, open = string.match(redis.call('HGET', KEYS[1], ARGV[1]) or '', '^(.*) (%d+) (%d+)$')
if not counts or open == '0' then
  return 1
end

local first_lines = '^(' .. string.rep('[^\n]*\n', ARGV[2] - 1) .. '[^\n]*)\n'
local start = redis.call('HGET', KEYS[2], 'cursor') or '0'
local cursor, fields = unpack(redis.call('HSCAN', KEYS[2], start, 'COUNT', 100))
for i = 1, #fields, 2 do
  local kept = string.match(fields[i + 1], first_lines)
  if kept then
    redis.call('HSET', KEYS[2], fields[i], kept)
    bytes = bytes + #kept - #fields[i + 1]
  end
end

redis.call('HSET', KEYS[1], ARGV[1], string.format('%s %d %d', counts, math.max(0, bytes), cursor == '0' and 0 or open))
if cursor == '0' then
  redis.call('HDEL', KEYS[2], 'cursor')
  return 1
end
redis.call('HSET', KEYS[2], 'cursor', cursor)
return 0
