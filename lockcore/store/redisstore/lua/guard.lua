-- Keeps a gateway from making decisions based on possibly incomplete data. recovery.go explains epochs. Runs after write.lua.
--
-- The epoch and the end of its pause are stored in the primary's record; see epoch.lua. In a cluster, this script can't
-- read that record, because it is in another hash slot. The gateway passes both values as arguments instead, and the
-- '{<project>}:epoch' key holds the epoch in which the project was last used.
--
-- If that key is missing, either the project is new or the node was flushed. The script writes a placeholder to the
-- key, and the gateway checks the node for data loss and retries. If the retry still finds the placeholder, the node
-- can't have been flushed since the check.

local function write_epoch(key, epoch)
  write_even_if_full()
  redis.call('SET', key, epoch)
end

-- guard(key, found, given, checked, now) -> stale, paused_until, new_epoch
--   found      the value of key, or false
--   given      the gateway's '<epoch> <paused until> <previous epoch>'; all 0 if it needs to check Redis
--   checked    the previous run's 'stale' result, if the gateway has checked Redis since; otherwise ''
--   stale      non-nil if the gateway needs to check Redis for data loss
--   new_epoch  the value to write to key, or nil
local function guard(key, found, given, checked, now)
  if string.sub(key, -7) == 'primary' then
    local epoch, paused_until = string.match(found or '', '^(%d+ )(%d+)')
    if not epoch or epoch ~= string.sub(given, 1, #epoch) then return 'epoch' end
    return nil, tonumber(paused_until)
  end
  local epoch, paused_until, previous = string.match(given, '^(%d+) (%d+) (%d+)$')
  if found == epoch then return nil, tonumber(paused_until) end
  if epoch ~= '0' and (found == previous or found == checked) then return nil, tonumber(paused_until), epoch end
  if not found then
    found = format('unchecked-%d', now)
    write_epoch(key, found)
  end
  return found
end
