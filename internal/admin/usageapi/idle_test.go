package usageapi

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
)

func TestBill_ListsIdleSubscribers(t *testing.T) {
	idle, registered, busy, planless := uuid.UUID{1}, uuid.UUID{2}, uuid.UUID{3}, uuid.UUID{4}
	p, err := policy.Parse("p.yaml", fmt.Appendf(nil, `
plans: {pro: {requests_per_month: 5000}}
unlisted_projects: allow
projects: {%s: {name: idle, plan: pro}, %s: {name: busy, plan: pro}, %s: {name: planless}}`, idle, busy, planless))
	if err != nil {
		t.Fatal(err)
	}

	read := func(q usage.Query) (result usage.Result) {
		if q.Project == uuid.Nil || q.Project == busy {
			result.Rows = []usage.Row{{Project: busy, Counts: usage.Counts{Requests: 7}}}
		}
		return result
	}
	past := func(context.Context, time.Time, time.Time) (*policy.Policy, []uuid.UUID, error) {
		return p, []uuid.UUID{busy, registered}, nil
	}
	h := New(Source{readerFunc(read), func() *policy.Policy { return p }, past})

	for query, want := range map[string][]uuid.UUID{
		"month=2020-11":                  {busy, idle, registered},
		"month=2020-11&project=idle":     {idle},
		"month=2020-11&project=busy":     {busy},
		"month=2020-11&project=planless": nil,
		"month=2020-11&by=day":           {busy},
		"since=2020-11&until=2020-12":    {busy},
	} {
		var rows []Row
		body := get(t, h, query).Body
		err := json.Unmarshal(body.Bytes(), &rows)
		if err != nil || !slices.EqualFunc(rows, want, func(row Row, id uuid.UUID) bool { return row.ProjectID == id }) {
			t.Errorf("%s: got %s, want rows for %v", query, body, want)
		}
	}
}
