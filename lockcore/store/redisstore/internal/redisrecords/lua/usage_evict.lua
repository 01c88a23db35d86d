-- Deletes one day of usage if Redis is using too much memory and deleting old days would free enough. The check and the
-- deletion are atomic, so concurrent gateways delete no more days than a single one would. Requires memory.lua.
--
-- KEYS  1 {audit}{usage}:periods  2 {audit}{usage}:<day>
-- ARGV  1 day  2 target percentage of maxmemory  3 total bytes in this day and any later days that may be deleted
-- Returns one of the results described in usage_space.go.

if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then
  return 'gone'
end

-- UNLINK frees memory in a background thread, so the reported usage is too high until that thread finishes. Check for
-- pending frees before reading the usage. In the opposite order, the thread could finish between the two calls and a
-- stale figure would look current.
local info = redis.pcall('INFO', 'memory')
if type(info) == 'string' and string.find(info, '\nlazyfree_pending_objects:[1-9]') then
  return 'freeing'
end

local used, limit = memory()
if not used or not limit or limit == 0 then
  return 'kept'
end

local excess = used - math.floor(limit / 100) * tonumber(ARGV[2])
if excess <= 0 or excess > tonumber(ARGV[3]) then
  return 'kept'
end

redis.call('UNLINK', KEYS[2])
redis.call('HDEL', KEYS[1], ARGV[1])
return 'evicted'
