-- Deletes one day of usage if Redis uses too much memory, and if deleting old days can end that. It checks and deletes in
-- one step, so that several gateways together delete no more days than one would. It needs memory.lua.
--
-- KEYS  1 {audit}{usage}:periods  2 {audit}{usage}:<day>
-- ARGV  1 the day's name  2 percentage of maxmemory to get below  3 bytes of this day and the later ones that may be deleted
-- Returns one of the results that usage_space.go describes.

if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then
  return 'gone'
end

-- Another thread frees what UNLINK has removed. Check it before reading the memory, because it may finish in between.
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
