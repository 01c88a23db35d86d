package auditcmd

import (
	"encoding/csv"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
)

// firstColumns is the start of the CSV header. New columns come last, because scripts may read them by position.
const firstColumns = "request_id,summary,requests,dropped_events,time,project_id,key_id,credential_kind,old_secret,user_id,issuer," +
	"operation,lock_key,owner,holder,acquired_at,requested_by,ttl_seconds,job_result,job_seconds,method,path,route,upstream," +
	"proxy_request_id,credits,status,code,reason,outcome,fencing_token,expires_at,taken_over,quota_used,quota_limit,duration_ms," +
	"client,gateway"

func TestEventCSV_KeepsItsColumnsInPlace(t *testing.T) {
	var out strings.Builder
	printer := newEventCSV(&out)
	printer.print(audit.NewEntry(audit.Event{Credits: 5, Status: 200, Gateway: "gw-1"}))
	if err := printer.flush(); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(out.String())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	if got := strings.Join(rows[0], ","); !strings.HasPrefix(got+",", firstColumns+",") {
		t.Errorf("released columns have moved; add new ones last:\n got %s\nwant %s", got, firstColumns)
	}
	if row := rows[1]; row[25] != "5" || row[26] != "200" || row[37] != "gw-1" {
		t.Errorf("credits, status and gateway aren't in their columns: %q", row)
	}

	fields := slices.Sorted(maps.Keys(printer.fields))
	if columns := slices.Sorted(slices.Values(rows[0])); !slices.Equal(columns, fields) {
		t.Errorf("each event field needs exactly one column:\n got %q\nwant %q", columns, fields)
	}
}

func TestEventTable_ExplainsTheResult(t *testing.T) {
	for want, event := range map[string]audit.Event{
		"200     OK":                 {Status: 200},
		"OK (charged 1 credit)":      {Status: 200, Credits: 1},
		"error (charged 12 credits)": {Status: 404, Credits: 12},

		"OK (charged an estimate of 100)": {Status: 200, Credits: 100, CostEstimated: true},

		"refused by credits_per_day (98 of 100)":              {Status: 402, Code: "quota_used_up", Limit: "credits_per_day", QuotaUsed: 98, QuotaLimit: 100},
		"refused by requests_per_minute of the route /scrape": {Status: 429, Code: "rate_limited", Limit: "route_requests_per_minute", Route: "/scrape"},
		"have reserved the rest of the quota":                 {Status: 429, Code: "rate_limited", Limit: "reservations"},
		"refused: the quota is used up":                       {Status: 429, Code: "rate_limited", QuotaUsed: 9, QuotaLimit: 9}, // as 0.7.0 records it
	} {
		var out strings.Builder
		table := newEventTable(&out, nil, func() (none adminclient.ProjectNames) { return none })
		table.print(audit.NewEntry(event))
		if err := table.flush(); err != nil || !strings.HasSuffix(out.String(), want+"\n") {
			t.Errorf("the line should end with %q, but the table is (error: %v):\n%s", want, err, &out)
		}
	}
}
