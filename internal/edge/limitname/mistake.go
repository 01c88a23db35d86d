package limitname

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// typedLimit matches what people write for a limit, like caller_requests_per_15_mins.
var typedLimit = regexp.MustCompile(`^(requests|caller_requests|ip_requests|credits)_per_(\d{1,9}(?:\.\d{1,3})?)?[_ -]?([a-z]+)$`)

var typedUnits = map[string]time.Duration{
	"ms": time.Millisecond, "millisecond": time.Millisecond,
	"s": time.Second, "sec": time.Second, "second": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hour": time.Hour,
	"d": Day, "day": Day,
	"w": 7 * Day, "wk": 7 * Day, "week": 7 * Day,
	"mo": Month, "month": Month,
	"y": 365 * Day, "yr": 365 * Day, "year": 365 * Day,
}

// Mistake takes a field that a project can't have or, with onRoute, that a plan can't set for a route. If it looks like a
// limit with a period, Mistake says what is wrong and what to write instead. Otherwise it returns "".
func Mistake(field string, onRoute bool) string {
	what, period, ok := parseTyped(field)
	if !ok {
		return ""
	}

	switch {
	case what == "ip_requests":
		return "the only limit by IP address is " + IPPerMinute + ", which a route sets under routes at the top level; " +
			"for users and for visitors with an anon key, use a limit like caller_requests_per_hour"
	case what == "credits" && onRoute:
		return "the limits of a route count only requests; use one like requests_per_hour, or give the plan " + CreditsPerDay
	case what == "credits":
		return "this limit doesn't exist; use " + CreditsPerDay + " or " + CreditsPerMonth + ", or limit requests, as in requests_per_hour"
	case what == "caller_requests":
		return periodMistake(Caller, period)
	case period > Day && !onRoute:
		return "there is no limit for this period; convert the number, and use " + RequestsPerDay + " or " + RequestsPerMonth
	}
	return periodMistake(Project, period)
}

// SuggestedWindows returns the windows that a message about an unknown field offers, since there are too many to list: those
// for a second, an hour, and the field's own period.
func SuggestedWindows(unknown string) (fields []string) {
	_, typed, _ := strings.Cut(unknown, "_per_")
	for _, period := range []string{"second", "hour", typed} {
		if field := requestsPer + period; Of(field).Kind == Window && !slices.Contains(fields, field) {
			fields = append(fields, field, callerPrefix+field)
		}
	}
	return fields
}

func periodMistake(owner Owner, period time.Duration) string {
	next, exists := slices.BinarySearch(periods, period)
	switch {
	case exists:
		return "each period has one spelling; write " + Field(owner, period)
	case next == 0:
		return "the shortest period is a second; use " + Field(owner, time.Second)
	case next == len(periods):
		return "the longest period of this limit is a day; use " + Field(owner, Day)
	}

	// For 7m, suggest 6m and 8m, although 400s and 432s are closer.
	_, unit := inLargestUnit(period)
	round := slices.DeleteFunc(slices.Clone(periods), func(other time.Duration) bool { return other%typedUnits[unit] != 0 })
	next, _ = slices.BinarySearch(round, period)
	return fmt.Sprintf("a period has to divide a day, in whole seconds; use %s or %s", Field(owner, round[next-1]), Field(owner, round[next]))
}

// parseTyped splits a field into what it limits and its period. It shortens a period of over a month to Month.
func parseTyped(field string) (what string, period time.Duration, ok bool) {
	match := typedLimit.FindStringSubmatch(strings.ToLower(field))
	if match == nil {
		return "", 0, false
	}

	count, _ := strconv.ParseFloat(cmp.Or(match[2], "1"), 64) // the pattern admits only numbers
	unit := cmp.Or(typedUnits[match[3]], typedUnits[strings.TrimSuffix(match[3], "s")])
	return match[1], time.Duration(min(count*float64(unit), float64(Month))), unit > 0
}
