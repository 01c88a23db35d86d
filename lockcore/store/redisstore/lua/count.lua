-- Counts some requests of one project that have no command, at one moment. scripts.go says what runs before this file.
--
-- KEYS  1 quota or requests; then callers and day, each only if it has a limit; as in records.lua
-- ARGV  1 the project's requests per window  2 each caller's, or 0  3 each caller's per day, or 0
--       4 requests to count ahead  5 unused requests of a block  6 start of that block's window, in microseconds
--       7 number of requests  8 unused
--       Then, with a limit per caller, the caller of each request.
-- Returns for each request '<seconds> <microseconds> <admitted, 1 or 0> <count of the project> <count of the caller>
-- <the caller's count for the day> <requests counted ahead>'.

local quota_key = KEYS[1]
local limit, caller_limit, day_limit = ARGV[1] + 0, ARGV[2] + 0, ARGV[3] + 0
local wanted, unused, counted_in = ARGV[4] + 0, ARGV[5] + 0, ARGV[6] + 0
local ids = {unpack(ARGV, 9)}
local seconds, micros = clock()
local now = seconds * 1000000 + micros
local today = now - now % DAY

local minute = read_callers(caller_limit ~= UNLIMITED and KEYS[2] or nil, caller_limit, now - now % WINDOW, ids)
local day = read_callers(day_limit ~= UNLIMITED and KEYS[#KEYS] or nil, day_limit, today, ids)
day.full = day.any_new and day.callers < MAX_DAY_CALLERS and is_short_of_memory(quota_key)

-- GETEX counts as a write that needs no memory, so a full server still counts; see write.lua.
local old_window = read_window(redis.call('GETEX', quota_key))

local window, any_admitted, replies = old_window, false, {}
for i = 1, ARGV[7] + 0 do
  local id, admitted, used, used_today = ids[i], false, 0, 0
  return_unused(window, unused, counted_in)
  if id then
    window, admitted, used, used_today = take_day(select_caller(day, id), select_caller(minute, id), window, limit, now)
    set_count(minute, id, used)
    set_count(day, id, used_today)
  else
    window, admitted = take(window, limit, 0, false, now)
  end

  local ahead = admitted and wanted > 0 and count_ahead(window, limit, wanted) or 0
  any_admitted = any_admitted or admitted
  replies[i] = format(admitted and '%s %s 1 %d %d %d %d' or '%s %s 0 %d %d %d %d',
    seconds, micros, window.count + window.reserve, used, used_today, ahead)
end

write_callers(minute, 'PEXPIRE', WINDOW / 1000)
write_callers(day, 'PEXPIREAT', (today + DAY) / 1000)
if any_admitted then write_window(quota_key, window, window ~= old_window) end
return replies
