-- clock returns the server's Unix time as seconds and microseconds.

local function clock()
  local t = redis.call('TIME')
  return t[1], t[2]
end
