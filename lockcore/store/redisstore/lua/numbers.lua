-- Reads and writes the numbers in records.
--
-- call_reply.go recognizes corrupt records by the word CORRUPT.

-- '..' and tostring turn 4503599627370497 into 4.5035996273705e+15, whereas '%d' is exact and also faster.
-- For parsing, prefer 's + 0', which parses the string once; tonumber(s) parses it twice.
local format = string.format

local function corrupt(what) error('CORRUPT ' .. what, 0) end

local function whole(s, what)
  local n = s and string.match(s, '^%d+$') and s + 0
  if not n or n >= 2 ^ 53 then corrupt(what) end
  return n
end
