-- memory() -> the bytes that the server uses, and its limit. Each is nil if the server hides it. It's the twin of MemoryOf.

local function memory()
  local info = redis.pcall('INFO', 'memory')
  if type(info) ~= 'string' then return end

  local used = tonumber(string.match(info, '\nused_memory:(%d+)'))
  local limit = tonumber(string.match(info, '\nmaxmemory:(%d+)'))
  -- These are the buffers for replicas and the append-only file. Redis doesn't count them against its limit.
  local buffers = tonumber(string.match(info, '\nmem_not_counted_for_evict:(%d+)')) or 0
  return used and used - buffers, limit
end
