-- The rule for daily and monthly quotas; see doc.go. It has no twin in Go, because only Redis keeps totals.
--
--   total  {taken =, reserved =}, where reserved is a part of taken

-- fits_total raises a total to the usage that a gateway knows of, and reports whether an amount still fits.
local function fits_total(total, amount, max, floor)
  total.taken = math.max(total.taken, floor)
  return total.taken + amount <= max
end

local function reserve_total(total, amount)
  total.taken = total.taken + amount
  total.reserved = total.reserved + amount
end

-- settle_total replaces a reserved amount with what was used. If the store has lost the reservation, the total ends up
-- too low, until the next floor raises it. Adding the whole usage instead could count it twice.
local function settle_total(total, amount, used)
  total.reserved = math.max(0, total.reserved - amount)
  total.taken = math.max(total.reserved, total.taken - amount + used)
end
