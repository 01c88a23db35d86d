-- Performs a compare-and-swap on rows of a month's record of the policy file; see SwapTerms in package usage.
--
-- KEYS  1 {audit}{usage}:terms          set: the months that have a record
--       2 {audit}{usage}:terms:<month>  hash: default, plan:<name> or project:<uuid> -> JSON
-- ARGV  1 month  2... key, old value and new value of each row
-- Returns the number of rows that it wrote.

redis.call('SADD', KEYS[1], ARGV[1])

local applied = 0
for i = 2, #ARGV, 3 do
  local stored = redis.call('HGET', KEYS[2], ARGV[i])
  if not stored or stored == ARGV[i + 1] then
    redis.call('HSET', KEYS[2], ARGV[i], ARGV[i + 2])
    applied = applied + 1
  end
end
return applied
