-- Decides whether lock operations on this primary must wait for a replica. replication.go explains the rule.
--
-- KEYS  1 the primary's record: string '<state> <replication id> <time in seconds>'. Its state is 'confirming' or
--         'silent'; in the states 'none' and 'one', there is no record.
-- ARGV  1 the replication ID from this gateway's previous check, or '' unless that check was recent
--       2 'write' to rewrite a 'confirming' or 'silent' record even if it's current, so that WAIT has a write to wait for
-- Returns '<state> <replication id>'. The state is 'none', 'one', 'confirming' or 'silent'.

-- All in seconds. A replica reports to its primary once per second, and its lag is the age of the last report.
local RESPONDING = 2 -- a replica with a lower lag is responding
local RECENT = 5 -- far enough above RESPONDING that replicas that fall silent together never fall on both sides
local REFRESH = 5 -- age at which the record is rewritten
local UNWATCHED = 30 -- age that shows that no gateway was watching; Redis drops a silent replica after 60 by default

-- next_state returns the record's next state. lags holds the replicas' lags in ascending order, and was may be nil.
local function next_state(lags, was, was_unwatched)
  local any_responds = #lags >= 1 and lags[1] < RESPONDING
  local two_are_recent = #lags >= 2 and lags[2] < RECENT

  if any_responds then return two_are_recent and 'confirming' or 'one' end
  if two_are_recent or was == 'silent' then return 'silent' end
  if was == 'confirming' and (#lags >= 2 or was_unwatched) then return 'silent' end
  return #lags >= 1 and 'one' or 'none'
end

local info = redis.pcall('INFO', 'replication')
if type(info) ~= 'string' then return 'none unknown' end -- scripts can't call INFO
if string.find(info, 'role:slave', 1, true) then return redis.error_reply('This server is a replica') end

-- A replica that is still loading its data has the offset 0, and so has a backup tool. Neither confirms anything.
local lags = {}
for lag in string.gmatch(info, 'state=online,offset=[1-9]%d*,lag=(%d+)') do
  lags[#lags + 1] = tonumber(lag)
end
table.sort(lags)

-- A promoted replica inherits its primary's record, but gets a new replication ID. An isolated primary gets one too
-- when it restarts or frees its backlog, which says nothing about its replicas, so it stays silent.
local id = string.match(info, 'master_replid:(%w+)') or 'unknown'
local recorded, recorded_id, recorded_at = string.match(redis.call('GET', KEYS[1]) or '', '^(%a+) (%w+) (%d+)$')
local is_still_isolated = recorded == 'silent' and string.find(info, 'repl_backlog_active:0', 1, true)
local was = (recorded_id == id or is_still_isolated) and recorded or nil

-- An old record doesn't prove that nobody was watching. Redis may have refused to delete it, or resharding may have moved
-- the check to another key and back. A gateway that was watching knows better.
local now = tonumber((clock()))
local age = was and math.abs(now - tonumber(recorded_at))
local was_unwatched = was and age >= UNWATCHED and ARGV[1] ~= id
local state = next_state(lags, was, was_unwatched)

if state == 'none' or state == 'one' then
  if recorded then redis.pcall('DEL', KEYS[1]) end -- the state holds even if Redis is refusing writes
elseif state ~= was or age >= REFRESH or ARGV[2] == 'write' then
  redis.call('PERSIST', KEYS[1]) -- allows the next write even when out of memory
  redis.call('SET', KEYS[1], string.format('%s %s %d', state, id, now))
end

return state .. ' ' .. id
