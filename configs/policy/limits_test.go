package policy

import "testing"

func TestLimits_WarnIfAnInheritedOneComesFirst(t *testing.T) {
	const day = "default: {requests_per_day: 1000}\nplans:\n  pro: "
	wantWarnings(t, map[string]string{
		day + "{requests_per_month: 1000000}":                           "3: inherited requests_per_day (1000) allows only 31000; set requests_per_day",
		day + "{requests_per_month: 31001}":                             "3: can't be reached",
		day + "{requests_per_month: 31000}":                             "",
		day + "{requests_per_minute: 1001}":                             "3: requests_per_minute (1001) can't be reached",
		day + "{requests_per_month: 1000000, requests_per_day: 1000}":   "",
		day + "{requests_per_month: 1000000000000}":                     "",
		day + "{}\n" + inProject("{plan: pro, max_leases: 1}"):          "",
		day + "{}\n" + inProject("{plan: pro, requests_per_day: 5000}"): "",

		"default: {credits_per_day: 100}\nplans: {pro: {credits_per_month: 50000}}":  "2: inherited credits_per_day (100) allows only 3100",
		"default: {requests_per_day: 100}\nplans: {pro: {credits_per_month: 50000}}": "",

		inProject("{plan: a, requests_per_day: 1441}") + "plans: {a: {requests_per_minute: 1}}":   "3: allows only 1440",
		inProject("{plan: a, requests_per_day: 1001}") + "plans: {a: {requests_per_month: 1000}}": "3: allows only 1000",
		inProject("caller_requests_per_minute: 101") + "default: {caller_requests_per_day: 100}":  "3: allows only 100",
		inProject("requests_per_month: 1000000") + "default: {requests_per_minute: 1000000000}":   "",
	})
}

func TestLimits_WarnIfOneCallerCanUseUpTheDay(t *testing.T) {
	wantWarnings(t, map[string]string{
		"default: {requests_per_day: 100, caller_requests_per_minute: 300}":                              "1: set caller_requests_per_day below 100",
		"default: {requests_per_month: 1440, caller_requests_per_minute: 1}":                             "1: use up requests_per_month (1440)",
		"default: {requests_per_month: 1441, caller_requests_per_minute: 1}":                             "",
		"default: {requests_per_day: 100, caller_requests_per_day: 100}":                                 "1: despite caller_requests_per_day (100)",
		"default: {requests_per_day: 100, caller_requests_per_minute: 300, caller_requests_per_day: 99}": "",
		"default: {requests_per_day: 100}":                                                               "",
		"default: {caller_requests_per_minute: 300}\nplans: {free: {requests_per_day: 400}}":             "2: plans.free",
	})
}

func TestLimits_WarnIfRefusalDoesNotCoverUsage(t *testing.T) {
	const refuse = "default: {when_store_unavailable: refuse}\n"
	wantWarnings(t, map[string]string{
		refuse + "plans: {a: {requests_per_month: 9}}":                                 "2: add when_usage_unavailable",
		refuse + "plans: {a: {requests_per_day: 9, when_usage_unavailable: allow}}":    "",
		refuse + "plans: {a: {requests_per_day: 9, when_store_unavailable: allow}}":    "",
		refuse + "plans: {a: {credits_per_month: 9}}":                                  "2: add when_usage_unavailable",
		refuse + "plans: {a: {requests_per_minute: 9}}":                                "",
		inProject("when_store_unavailable: refuse") + "default: {requests_per_day: 9}": "3: add when_usage_unavailable",
	})
}
