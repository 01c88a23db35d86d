-- merge returns the newer of two versions of a lock's record. It returns a on a tie, and b if a is nil.
--
-- The higher fencing token wins. If the tokens are equal, a release (expiry 0) wins, and otherwise the later expiry.
-- This is a total order, so gateways can restore their records in any order and any number of times.

local function merge(a, b)
  if not a then return b end
  if a.fence ~= b.fence then return tonumber(a.fence) > tonumber(b.fence) and a or b end
  if a.expires == 0 then return a end
  if b.expires == 0 then return b end
  return a.expires >= b.expires and a or b
end
