-- Decides whether lock operations on this primary must wait for a replica. replication.go explains the rule.
--
-- KEYS  1 the primary's record: string '<state> <replication id> <time in seconds>'. Its state is 'confirming' or
--         'silent'; in the states 'none' and 'one', there is no record.
-- ARGV  1 the replication ID from this gateway's previous check, or '' unless that check was recent
-- Returns '<state> <replication id>'. The state is 'none', 'one', 'confirming', 'lagging' or 'silent'.
--
-- While the record says 'confirming', KEYS[1] .. ':lag' holds a checkpoint for the replicas to reach: string
-- '<replication id> <primary's offset> <time in seconds> <consecutive checkpoints missed>'. Lagging is recorded only
-- there, so the rule for silence applies to it unchanged, even in a 0.28.0 gateway. The key isn't in KEYS, because Redis
-- would refuse the whole script if only one of the two keys existed while their hash slot is migrating.

-- All in seconds. A replica reports to its primary once per second, and its lag is the age of the last report.
local RESPONDING = 2 -- a replica with a lower lag is responding
local RECENT = 5 -- far enough above RESPONDING that replicas that fall silent together never fall on both sides
local REFRESH = 5 -- age at which the record is rewritten
local UNWATCHED = 30 -- age that shows that no gateway was watching; Redis drops a silent replica after 60 by default
local DUE = 2 -- a replica misses a checkpoint if it still reports a lower offset this much later

-- One miss isn't enough, because a primary that was frozen reads old reports as if they were new.
local MISSES = 2 -- consecutive missed checkpoints that show that the replicas are lagging

local lag_key = KEYS[1] .. ':lag'

-- next_state returns the record's next state. replicas is in ascending order of lag, and the previous state may be nil.
local function next_state(replicas, was, was_unwatched)
  local any_responds = #replicas >= 1 and replicas[1].lag < RESPONDING
  local two_are_recent = #replicas >= 2 and replicas[2].lag < RECENT

  if any_responds then return two_are_recent and 'confirming' or 'one' end
  if two_are_recent or was == 'silent' then return 'silent' end
  if was == 'confirming' and (#replicas >= 2 or was_unwatched) then return 'silent' end
  return #replicas >= 1 and 'one' or 'none'
end

-- read_checkpoint returns the checkpoint, or nil if there is none or it belongs to another primary or clock.
local function read_checkpoint(id, now)
  local value = redis.pcall('GET', lag_key)
  if type(value) ~= 'string' then return nil end

  local its_id, offset, at, misses = string.match(value, '^(%w+) (%d+) (%d+) (%d+)$')
  if its_id ~= id or tonumber(at) > now then return nil end
  return {offset = tonumber(offset), at = tonumber(at), misses = tonumber(misses)}
end

-- count_misses returns how many consecutive checkpoints all replicas have missed, and whether a new checkpoint is due.
-- Only a report can miss a checkpoint, so replicas that are cut off never count as lagging.
local function count_misses(checkpoint, replicas, now)
  if not checkpoint then return 0, true end

  local is_missed = false
  for _, replica in ipairs(replicas) do
    if replica.offset >= checkpoint.offset then return 0, checkpoint.misses > 0 or now > checkpoint.at end
    is_missed = is_missed or now - replica.lag >= checkpoint.at + DUE
  end

  if is_missed then return math.min(checkpoint.misses + 1, MISSES), true end
  return checkpoint.misses, false
end

local info = redis.pcall('INFO', 'replication')
if type(info) ~= 'string' then return 'none unknown' end -- scripts can't call INFO
if string.find(info, 'role:slave', 1, true) then return redis.error_reply('This server is a replica') end

-- A replica that is still loading its data has the offset 0, and so has a backup tool. Neither confirms anything.
local replicas = {}
for offset, lag in string.gmatch(info, 'state=online,offset=([1-9]%d*),lag=(%d+)') do
  replicas[#replicas + 1] = {offset = tonumber(offset), lag = tonumber(lag)}
end
table.sort(replicas, function(a, b) return a.lag < b.lag end)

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
local state = next_state(replicas, was, was_unwatched)

if state == 'none' or state == 'one' then
  if recorded then redis.pcall('DEL', KEYS[1]) end -- the state holds even if Redis is refusing writes
elseif state ~= was or age >= REFRESH then
  redis.call('PERSIST', KEYS[1]) -- allows the next write even when out of memory
  redis.call('SET', KEYS[1], string.format('%s %s %d', state, id, now))
end

local primary_offset = string.match(info, 'master_repl_offset:(%d+)')
if state ~= 'confirming' or not primary_offset then
  if recorded then redis.pcall('DEL', lag_key) end
  return state .. ' ' .. id
end

-- Replicas that have just returned start afresh, because they may be cut off again before they can catch up.
local checkpoint = was == 'confirming' and read_checkpoint(id, now) or nil
local misses, is_due = count_misses(checkpoint, replicas, now)
if is_due then
  redis.pcall('PERSIST', lag_key) -- as above
  redis.pcall('SET', lag_key, string.format('%s %s %d %d', id, primary_offset, now, misses))
end
return (misses >= MISSES and 'lagging' or 'confirming') .. ' ' .. id
