-- memory returns the server's memory usage and limit in bytes. Either is nil if the server doesn't report it. This is
-- the Lua version of MemoryOf.

local function memory()
  local info = redis.pcall('INFO', 'memory')
  if type(info) ~= 'string' then return end

  local used = tonumber(string.match(info, '\nused_memory:(%d+)'))
  local limit = tonumber(string.match(info, '\nmaxmemory:(%d+)'))
  -- Redis doesn't count the replica and append-only file buffers against its limit.
  local buffers = tonumber(string.match(info, '\nmem_not_counted_for_evict:(%d+)')) or 0
  return used and used - buffers, limit
end
