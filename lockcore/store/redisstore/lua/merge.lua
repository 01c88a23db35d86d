-- merge returns the newer of two versions of a lock's record. On a tie it returns the first. If the first is nil, it
-- returns the second.
--
-- The higher fencing token wins. If the tokens are equal, a release (expiry 0) beats a lease, and a later expiry beats
-- an earlier one. This is a total order, so the result is the same no matter how often or in what order gateways
-- restore their records.

local function merge(a, b)
  if not a then return b end
  if a.fence ~= b.fence then return tonumber(a.fence) > tonumber(b.fence) and a or b end
  if a.expires == 0 then return a end
  if b.expires == 0 then return b end
  return a.expires >= b.expires and a or b
end
