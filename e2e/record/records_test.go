package record

import (
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func (r *recording) adminGet(path string) harness.Response {
	return r.send(r.g.Via(r.g.AdminURL).ClientWith(r.t, ""), harness.Get(path), http.StatusOK)
}

func (r *recording) adminRows(path string) (rows []json.RawMessage) {
	r.adminGet(path).Parse(&rows)
	return rows
}

// listRecords records the admin listener's responses.
func (r *recording) listRecords() {
	var usage, callers, bill []json.RawMessage
	for _, project := range projects {
		usage = append(usage, r.adminRows("/usage?by=hour&project="+project.String())...)
		callers = append(callers, r.adminRows("/usage?by=caller&project="+project.String())...)
	}
	for _, project := range slices.Concat(projects, []uuid.UUID{former}) {
		bill = append(bill, r.adminRows("/usage?month=this&project="+project.String())...)
	}
	r.records["usage"] = usage
	r.records["callers"] = callers
	r.records["bill"] = bill
	r.records["plan_credits"] = object{"pro": 20}
	r.records["in_use"] = []string{"registry", "policy"}
	r.records["remembered"] = []object{{"project": billing, "key_id": "leaked"}}

	for _, list := range []string{"jobs", "gateways", "keys"} {
		r.records[list] = r.adminRows("/" + list)
	}
}

var stampKeyRow = regexp.MustCompile(`\{"key":"([A-Z2-7]{26})"\}`)

// findStampKey records the key that signs stamps. No endpoint shows it, so it comes from the saved data.
func (r *recording) findStampKey() {
	for _, content := range r.files {
		if row := stampKeyRow.FindStringSubmatch(content); row != nil {
			r.records["stamp_key"] = row[1]
			return
		}
	}
	r.t.Fatalf("searching the saved data for the key that signs stamps: got nothing, want a match for %s", stampKeyRow)
}

// listGaps records the second gateway's warnings about missing usage.
func (r *recording) listGaps() {
	got := r.adminGet("/usage")
	r.records["gaps"] = object{"asked_at": got.Sent.UTC(), "lacks": got.Header.Values("X-Usage-Incomplete")}
}

// listCounters records the request counters that the scenario leaves in the store. No endpoint shows them, so
// update the numbers here and in listBalances if you change these projects' requests.
func (r *recording) listCounters() {
	const (
		visitor = "a15c9f51-8da6-0f6e-69e3-d5c2f986dc42" // idOfCaller in internal/quota, for 127.0.0.1
		lookups = "30bb5746-c783-a528-e3cc-7d45af494d06" // Window.ScopeID in configs/policy, for this route group
	)
	r.records["days"] = []object{{"project": billing, "caller": visitor, "count": 3}}
	r.records["windows"] = []object{
		{"project": billing, "caller": visitor, "seconds": 3600, "count": 3},
		{"project": shop, "seconds": 3600, "count": 4},
		{"project": shop, "id": lookups, "seconds": 12 * 3600, "count": 2},
	}
}

// listBalances records the small quotas, permits and token bucket that the scenario leaves in Redis.
func (r *recording) listBalances() {
	day := time.Now().UTC().Truncate(24 * time.Hour)
	month := day.AddDate(0, 0, 1-day.Day())

	r.records["totals"] = []object{
		{"project": billing, "name": "requests_per_day", "start": day, "taken": 5},
		{"project": shop, "name": "credits_per_month", "start": month, "taken": 3},
		{"project": trial, "name": "credits_per_day", "start": day, "taken": 3},
		{"project": models, "name": "credits_per_day", "start": day, "taken": 40},
	}
	r.records["levels"] = []object{
		{"project": models, "max": 3, "left": 2},
		{"project": models, "seconds": 12 * 3600, "max": 100, "left": 60},
	}
}
