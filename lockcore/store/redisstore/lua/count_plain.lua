-- Does the job of count.lua for requests that have neither a block nor further limits. Redis defines all functions
-- of a script again for each run, so this short one is cheaper. scripts.go says what runs before this file.
--
-- The key, the three arguments and the reply are those of count.lua.

local quota_key, limit = KEYS[1], ARGV[1] + 0
local seconds, micros = clock()
local now = seconds * 1000000 + micros

-- GETEX counts as a write that needs no memory, so a full server still counts; see write.lua.
local old_window = read_window(redis.call('GETEX', quota_key))

local window, any_admitted, replies = old_window, false, {}
for i = 1, ARGV[2] + 0 do
  local admitted
  window, admitted = take(window, limit, 0, false, now)
  any_admitted = any_admitted or admitted
  replies[i] = format(admitted and '%s %s 1 %d 0' or '%s %s 0 %d 0', seconds, micros, window.count + window.reserve)
end

if any_admitted then write_window(quota_key, window, window ~= old_window) end
return replies
