package released

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// checkTerms checks the month's record of the policy file against the bill that the release returned. It reads the
// storage directly because a usage.Meter would delete data this old.
func (r records) checkTerms(t *testing.T, s usage.Storage) {
	t.Helper()
	month := usage.Month.At(r.Usage[0].Time)
	if months, err := s.TermsMonths(t.Context()); err != nil || len(months) != 1 || months[0] != month {
		t.Errorf("the months with terms: got %v and error %v, want only %v", months, err, month)
	}

	rows, err := s.ReadTerms(t.Context(), month)
	must(t, err)
	read := func(key string) (terms usage.Terms) {
		if err := json.Unmarshal([]byte(rows[key]), &terms); err != nil {
			t.Errorf("reading the terms of %s from %q: %v", key, rows[key], err)
		}
		return terms
	}

	for _, line := range r.Bill {
		got := read(usage.ProjectKey(line.ProjectID))
		for i, start := range got.Plans {
			got.Plans[i].Since = usage.Day.At(start.Since).Start() // a bill has only the day
		}
		got.BillingDay = max(1, got.BillingDay)

		want := usage.Terms{
			Name: line.ProjectName, Plan: line.Plan, Plans: line.Plans, Loaded: got.Loaded,
			RequestsPerMonth: line.RequestsPerMonth, CreditsPerMonth: line.CreditsPerMonth, BillingDay: line.BillingDay,
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("the terms of project %s: got %+v, want %+v", line.ProjectID, got, want)
		}
	}

	// Registered customers inherit their limits from these rows.
	for plan, want := range r.PlanCredits {
		if got := read(usage.PlanKey(plan)).CreditsPerMonth; got != want {
			t.Errorf("the monthly credits of the plan %s: got %d, want %d", plan, got, want)
		}
	}
	read(usage.DefaultKey)
}
