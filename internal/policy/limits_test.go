package policy

import (
	"strings"
	"testing"

	"github.com/google/uuid"
)

func TestLimits_WarnIfInheritedLimitIsReachedFirst(t *testing.T) {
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

		"default: {credits_per_day: 100}\nplans: {pro: {credits_per_month: 2000000000}}": "2: allows only 3100",
		day + "{requests_per_month: 1000000000}":                                         "3: allows only 31000",

		inProject("{plan: a, requests_per_day: 1441}") + "plans: {a: {requests_per_minute: 1}}" + allowUnlisted:   "3: allows only 1440",
		inProject("{plan: a, requests_per_day: 1001}") + "plans: {a: {requests_per_month: 1000}}" + allowUnlisted: "3: allows only 1000",
		inProject("caller_requests_per_minute: 101") + "default: {caller_requests_per_day: 100}":                  "3: allows only 100",
		inProject("requests_per_month: 1000000") + "default: {requests_per_minute: 1000000000}" + allowUnlisted:   "",
	})
}

func TestLimits_CompareRequestsWithCredits(t *testing.T) {
	const (
		requests = "default: {requests_per_month: 1000}\nplans: {pro: {credits_per_month: 50000}}\nroutes: "
		credits  = "default: {credits_per_day: 100}\nplans: {pro: {requests_per_month: 2000}}\nroutes: "
		callers  = "routes: {/: {cost: 5}}\ndefault: "
	)
	wantWarnings(t, map[string]string{
		requests + "{/: {cost: 1}}": "2: credits_per_month (50000) can't be reached even at the highest route cost (1), " +
			"because the inherited requests_per_month (1000) allows only 1000; set requests_per_month here too",
		requests + "{/: {cost: 1}, /a: {cost: 49}}": "2: allows only 49000",
		requests + "{/: {cost: 1}, /a: {cost: 50}}": "",
		requests + "{/: {cost: 1, cost_field: n}}":  "",

		credits + "{/: {cost: 2}, /a: {cost: 9}}":         "2: at the lowest route cost (2), because the inherited credits_per_day (100) allows only 1550",
		credits + "{/: {cost: 2}, /a: {billable: false}}": "2: allows only 1550",
		credits + "{/: {cost: 1}}":                        "",
		credits + "{/: {cost: 2}, /a: {cost: 0}}":         "",
		credits + "{/: {cost: 2, cost_field: tokens}}":    "",
		credits + "{/: {cost: 2, cost_header: X-Cost}}":   "",
		credits + "{/a: {cost: 2}}":                       "",

		"default: {requests_per_minute: 999999999}\nplans: {a: {credits_per_month: 9}}\nroutes: {/: {cost: 1000000000}}": "",

		callers + "{credits_per_day: 100, caller_requests_per_day: 20}":     "2: use up credits_per_day (100) within a day",
		callers + "{credits_per_month: 100, caller_requests_per_minute: 1}": "2: set caller_requests_per_day below 20",
		callers + "{credits_per_day: 100, caller_requests_per_day: 19}":     "",
	})
}

func TestLimits_AcceptBillingDayWithLeadingZero(t *testing.T) {
	for text, want := range map[string]int{"07": 7, "08": 8, "09": 9, "00": 0, "007": 0, "010": 0, `"07"`: 0} {
		p, err := Parse("policy.yaml", []byte("default: {billing_day: "+text+"}"))
		if got := p.Project(uuid.Nil).BillingDay; got != want || (err != nil) != (want == 0) {
			t.Errorf("billing_day: %s gives %d (error: %v), want %d", text, got, err, want)
		}
	}
}

func TestLimits_RejectZeroCreditsWithAdvice(t *testing.T) {
	for _, field := range []string{"credits_per_day", "credits_per_month"} {
		if err := new(Limits).Set(field, []byte("0")); err == nil || !strings.Contains(err.Error(), "to sell a plan without credits") {
			t.Errorf("setting %s to 0: got error %v, want advice on selling a plan without credits", field, err)
		}
	}
}

func TestLimits_SetDescribesInvalidJSONValue(t *testing.T) {
	for value, want := range map[string]string{
		"1000.0":               "not 1000.0",
		"1E3":                  "not 1E3",
		"99999999999999999999": "not 99999999999999999999",
		"true":                 "not true",
		"[1000]":               "not a list",
		`{"max":1000}`:         "not a mapping",
		`"many"`:               `not the text "many"`,
	} {
		for _, field := range []string{"requests_per_day", "requests_per_15m"} {
			if err := new(Limits).Set(field, []byte(value)); err == nil || !strings.HasSuffix(err.Error(), want) {
				t.Errorf("setting %s to %s: got error %v, want it to end with %q", field, value, err, want)
			}
		}
	}
}

func TestLimits_WarnAboutABurst(t *testing.T) {
	const noRate, project = "burst has no effect without requests_per_minute", "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	const slow = "default: {requests_per_minute: 600, burst: 10}\nplans: {pro: "
	wantWarnings(t, map[string]string{
		"default: {burst: 5}":                                       "1: " + noRate,
		"projects: {" + project + ": {burst: 5}}":                   "1: " + noRate,
		"plans: {a: {burst: 5},\n b: {requests_per_minute: 9}}":     "1: " + noRate,
		"default: {burst: 5, requests_per_minute: 1800}":            "",
		"default: {requests_per_minute: 9}\nplans: {a: {burst: 5}}": "",
		"default: {burst: 5}\nplans: {a: {requests_per_minute: 9}}": "",

		"plans: {a: {burst: 5}}\nprojects: {" + project + ": {plan: a, requests_per_minute: 9}}" + allowUnlisted: "",

		slow + "{requests_per_minute: 601}}":            "2: set burst here too, to 11 or more",
		slow + "{requests_per_minute: 600}}":            "",
		slow + "{requests_per_minute: 6000, burst: 5}}": "",
	})
}

func TestLimits_WarnIfOneCallerCanExhaustQuotaInADay(t *testing.T) {
	wantWarnings(t, map[string]string{
		"default: {requests_per_day: 100, caller_requests_per_minute: 300}":                              "1: set caller_requests_per_day below 100",
		"default: {requests_per_month: 1440, caller_requests_per_minute: 1}":                             "1: use up requests_per_month (1440)",
		"default: {requests_per_month: 1441, caller_requests_per_minute: 1}":                             "",
		"default: {requests_per_day: 100, caller_requests_per_day: 100}":                                 "1: despite caller_requests_per_day (100)",
		"default: {requests_per_day: 100, caller_requests_per_minute: 300, caller_requests_per_day: 99}": "",
		"default: {requests_per_day: 100}":                                                               "",
		"default: {requests_per_day: 1, caller_requests_per_minute: 300}":                                "",
		"default: {caller_requests_per_minute: 300}\nplans: {free: {requests_per_day: 400}}":             "2: plans.free",
	})
}

func TestLimits_WarnIfRefuseSettingDoesNotCoverQuotas(t *testing.T) {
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
