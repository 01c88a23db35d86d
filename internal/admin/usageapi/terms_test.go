package usageapi

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
)

func november(day int) time.Time { return time.Date(2020, time.November, day, 0, 0, 0, 0, time.UTC) }

func pastOf(projects map[uuid.UUID]registry.PastProject) PastProjects {
	return func(context.Context, time.Time, time.Time) (map[uuid.UUID]registry.PastProject, error) {
		return projects, nil
	}
}

func TestBill_ListsIdleSubscribers(t *testing.T) {
	idle, registered, busy, planless := uuid.UUID{1}, uuid.UUID{2}, uuid.UUID{3}, uuid.UUID{4}
	p := parsePolicy(t, fmt.Sprintf(`
plans: {pro: {requests_per_month: 5000}}
unlisted_projects: allow
projects: {%s: {name: idle, plan: pro}, %s: {name: busy, plan: pro}, %s: {name: planless}}`, idle, busy, planless))

	read := func(q usage.Query) (result usage.Result) {
		if q.Project == uuid.Nil || q.Project == busy {
			result.Rows = []usage.Row{{Project: busy, Counts: usage.Counts{Requests: 7}}}
		}
		return result
	}
	source := sourceOf(readerFunc(read), p)
	subscriber := registry.PastProject{Plan: "pro", Plans: []usage.PlanStart{{Plan: "pro", Since: november(1)}}}
	source.Past = pastOf(map[uuid.UUID]registry.PastProject{busy: subscriber, registered: subscriber})

	for query, want := range map[string][]uuid.UUID{
		"month=2020-11":                  {busy, idle, registered},
		"month=2020-11&project=idle":     {idle},
		"month=2020-11&project=busy":     {busy},
		"month=2020-11&project=planless": nil,
		"month=2020-11&by=day":           {busy},
		"since=2020-11&until=2020-12":    {busy},
	} {
		var rows []Row
		body := get(t, New(source), query).Body
		err := json.Unmarshal(body.Bytes(), &rows)
		if err != nil || !slices.EqualFunc(rows, want, func(row Row, id uuid.UUID) bool { return row.ProjectID == id }) {
			t.Errorf("%s: got %s, want rows for %v", query, body, want)
		}
	}
}

func TestBill_CombinesTheRecordAndTheRegistry(t *testing.T) {
	shop := uuid.UUID{1}
	file := func(limit int, entry string) *policy.Policy {
		return parsePolicy(t, fmt.Sprintf("default: {requests_per_month: %d}\nplans: {free: {}, pro: {credits_per_month: %[1]d0, billing_day: 5}}\n"+
			"unlisted_projects: allow\nprojects: {%s}", limit, strings.ReplaceAll(entry, "SHOP", shop.String())))
	}
	today := file(9, "SHOP: {name: today, plan: pro}")
	listed := TermsOf(file(1, "SHOP: {name: listed, plan: free}")).Since(november(1))
	unlisted := TermsOf(file(1, ""))
	pro := []usage.PlanStart{{Plan: "pro", Since: november(17).Add(time.Hour)}}
	december := november(31)

	for _, c := range []struct {
		name       string
		record     usage.TermsRecord
		registered *registry.PastProject
		today      *policy.Policy
		want       string // name, plan, requests_per_month, credits_per_month, billing_day and plans
		wantsNote  bool
	}{
		{name: "listed then", record: listed, today: today, want: "listed free 1 0 1 free:2020-11-01"},
		{name: "listed only today", record: unlisted, today: today, want: "  1 0 1 "},
		{name: "read by an app without a policy", record: listed, want: "listed free 1 0 1 free:2020-11-01"},
		{
			name: "registered, with the plan's limits of that month", record: unlisted, today: today,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Plans: pro}, want: "acme pro 1 10 5 pro:2020-11-17",
		},
		{
			name: "registered, with its own limits", record: unlisted, today: today,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Plans: pro, Limits: policy.Limits{CreditsPerMonth: 7, BillingDay: 1}},
			want:       "acme pro 1 7 1 pro:2020-11-17",
		},
		{
			name: "imported in that month", record: listed, today: today,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Plans: pro, Registered: november(9)},
			want:       "acme pro 1 10 5 free:2020-11-01 pro:2020-11-17",
		},
		{
			name: "imported earlier, with a leftover entry", record: listed, today: today,
			registered: &registry.PastProject{Name: "acme", Registered: november(0)}, want: "acme  1 0 1 ",
		},
		{
			name: "imported later", record: listed, today: today,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Registered: december, WasImported: true},
			want:       "listed free 1 0 1 free:2020-11-01",
		},
		{name: "no record", today: today, want: "today pro 9 90 5 pro:2020-11-01", wantsNote: true},
		{name: "no record and no policy", want: "  0 0 1 "},
		{
			name: "no record, and imported later", today: file(9, ""), wantsNote: true,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Registered: december, WasImported: true},
			want:       "acme pro 9 90 5 pro:2020-11-01",
		},
		{
			name: "no record, and signed up later", today: file(9, ""), wantsNote: true,
			registered: &registry.PastProject{Name: "acme", Plan: "pro", Registered: december}, want: "acme pro 9 90 5 ",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := usage.Result{Rows: []usage.Row{{Project: shop}}, Terms: c.record}
			source := sourceOf(readerFunc(func(usage.Query) usage.Result { return result }), c.today)
			if c.registered != nil {
				source.Past = pastOf(map[uuid.UUID]registry.PastProject{shop: *c.registered})
			}

			bill, err := source.Bill(t.Context(), "2020-11")
			if err != nil || len(bill.Lines) != 1 {
				t.Fatalf("got the bill %+v and the error %v, want one line", bill, err)
			}
			line := bill.Lines[0]
			got := fmt.Sprintf("%s %s %d %d %d %s", line.ProjectName, line.Plan, line.RequestsPerMonth, line.CreditsPerMonth, line.BillingDay, plans(line))
			if got != c.want || (len(bill.Notes) > 0) != c.wantsNote {
				t.Errorf("got %q with the notes %q, want %q, and a note: %t", got, bill.Notes, c.want, c.wantsNote)
			}

			header := get(t, New(source), "month=2020-11").Header()
			if !slices.Equal(header.Values(HeaderNote), bill.Notes) || header.Get(HeaderIncomplete) != "" {
				t.Errorf("got the headers %v, want only the notes %q", header, bill.Notes)
			}
		})
	}
}
