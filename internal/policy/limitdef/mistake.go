package limitdef

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// typedLimit matches limit names as users might type them, such as caller_requests_per_15_mins.
var typedLimit = regexp.MustCompile(`^(caller_|ip_)?(requests|credits|tokens)_per_(\d{1,9}(?:\.\d{1,3})?)?[_ -]?([a-z]+)$`)

var typedOwners = map[string]Owner{"": Project, callerPrefix: Caller, "ip_": Address}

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

// Mistake diagnoses an invalid policy field. onRoute says whether the field was found on a plan's route rather than on
// a project. If the field looks like a limit with a period, Mistake explains what is wrong and what to write instead.
// Otherwise it returns "".
func Mistake(field string, onRoute bool) string {
	typed, ok := parseTyped(field)
	if !ok {
		return ""
	}

	isLongQuota := typed.Owner == Project && typed.Period > Day && !onRoute
	switch {
	case typed.Owner == Address:
		return "the only per-IP limit is " + IPPerMinute + ", which is set on a route in the top-level routes section; " +
			"for users and for clients with an anon key, use a limit like caller_requests_per_hour"
	case strings.Contains(strings.ToLower(field), "tokens"):
		return "LLM tokens are counted as credits; set 'cost' and 'cost_field' on the route, and use a limit like " + Field(typed.Owner, Credits, time.Minute)
	case isLongQuota:
		return "this period isn't supported; convert the number and use " + Field(Project, typed.Unit, Day) + " or " + Field(Project, typed.Unit, Month)
	}
	return periodMistake(typed)
}

// SuggestedThrottles returns the names of Throttle limits to suggest for an unknown field. There are too many to list them
// all. It returns the names without a number, like requests_per_hour, and those with the same period as the unknown
// field.
func SuggestedThrottles(unknown string) (fields []string) {
	_, typed, _ := strings.Cut(unknown, "_per_")
	candidates := []string{Concurrent}
	for _, period := range []string{"second", "minute", "hour", "day", typed} {
		candidates = append(candidates, requestsPer+period, creditsPer+period)
	}

	for _, candidate := range candidates {
		for _, field := range []string{candidate, callerPrefix + candidate} {
			if Of(field).Kind == Throttle && !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
	}
	return fields
}

func periodMistake(typed Limit) string {
	field := func(period time.Duration) string { return Field(typed.Owner, typed.Unit, period) }
	period := typed.Period

	next, exists := slices.BinarySearch(periods, period)
	switch {
	case exists:
		return "this period has a standard name; write " + field(period)
	case next == 0:
		return "the shortest period is a second; use " + field(time.Second)
	case next == len(periods):
		return "the longest period for this limit is a day; use " + field(Day)
	}

	// Suggest periods in the same unit: for 7m, suggest 6m and 8m, although 400s and 432s are closer.
	_, unit := inLargestUnit(period)
	round := slices.DeleteFunc(slices.Clone(periods), func(other time.Duration) bool { return other%typedUnits[unit] != 0 })
	next, _ = slices.BinarySearch(round, period)
	return fmt.Sprintf("a period must divide evenly into a day, in whole seconds; use %s or %s", field(round[next-1]), field(round[next]))
}

// parseTyped extracts the owner, unit and period from a field name. The period is capped at Month.
func parseTyped(field string) (typed Limit, ok bool) {
	match := typedLimit.FindStringSubmatch(strings.ToLower(field))
	if match == nil {
		return Limit{}, false
	}

	typed.Owner = typedOwners[match[1]]
	typed.Unit = Credits
	if match[2] == "requests" {
		typed.Unit = Requests
	}

	count, _ := strconv.ParseFloat(cmp.Or(match[3], "1"), 64) // the pattern matches only valid numbers
	unit := cmp.Or(typedUnits[match[4]], typedUnits[strings.TrimSuffix(match[4], "s")])
	typed.Period = time.Duration(min(count*float64(unit), float64(Month)))
	return typed, unit > 0
}
