-- Reads and writes a project's rate limit window. records.lua describes the format. Runs after numbers.lua.

local function read_window(value)
  if not value then return nil end
  local start, count, reserve = string.match(value, '^(%d+):(%d+):?(%d*)$')
  if not start then corrupt('quota record') end
  return {start = start + 0, count = count + 0, reserve = tonumber(reserve) or 0}
end

local function write_window(key, window, is_new)
  local counts = format(window.reserve > 0 and '%d:%d:%d' or '%d:%d', window.start, window.count, window.reserve)
  if is_new then
    redis.call('SET', key, counts, 'PX', '60000')
  else
    redis.call('SET', key, counts, 'KEEPTTL')
  end
end
