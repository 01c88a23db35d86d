package customers_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/customers"
)

func TestUsage_CountsProjectsAndKeys(t *testing.T) {
	inBothModes(t, func(t *testing.T, s *shop, c *customers.Client) {
		since := time.Now()
		free := signUp(t, c, "acme")
		capped := issueCapped(t, c, free.Project)
		s.order(capped.Secret, http.StatusOK)
		s.order(capped.Secret, http.StatusOK)
		s.order(capped.Secret, http.StatusTooManyRequests)
		s.order(free.Secret, http.StatusOK)

		wantSum := func(q customers.UsageQuery, want customers.UsageRow) {
			t.Helper()
			usage, err := c.Usage(t.Context(), free.Project, q)
			var got customers.UsageRow
			for _, row := range usage.Rows {
				got.Requests += row.Requests
				got.Limited += row.Limited
				got.Credits += row.Credits
			}
			if got != want || err != nil || len(usage.Warnings) > 0 {
				t.Errorf("Usage(%+v) adds up to %+v, with the warnings %q and the error %v; want %+v", q, got, usage.Warnings, err, want)
			}
		}
		wantSum(customers.UsageQuery{Since: since}, customers.UsageRow{Requests: 3, Credits: 6})
		wantSum(customers.UsageQuery{ByHour: true}, customers.UsageRow{Requests: 3, Credits: 6})
		wantSum(customers.UsageQuery{Since: since, Key: capped.ID}, customers.UsageRow{Requests: 2, Limited: 1, Credits: 4})

		must(t, errorOf(c.Remove(t.Context(), free.Project)))
		wantSum(customers.UsageQuery{Since: since}, customers.UsageRow{Requests: 3, Credits: 6})
		wantSum(customers.UsageQuery{Since: since, Key: free.ID}, customers.UsageRow{Requests: 1, Credits: 2})
	})
}

func TestUsage_ChoosesItsRange(t *testing.T) {
	inBothModes(t, func(t *testing.T, _ *shop, c *customers.Client) {
		ctx := t.Context()
		key, foreign := signUp(t, c, "acme"), signUp(t, c, "globex")
		must(t, errorOf(c.Update(ctx, key.Project, customers.Limit("billing_day", 10))))

		year, month, _ := time.Now().UTC().Date()
		billingDay := time.Date(year, month-1, 10, 0, 0, 0, 0, time.UTC)
		usage, err := c.Usage(ctx, key.Project, customers.UsageQuery{Until: billingDay})
		must(t, err)
		first, last := usage.Rows[0].Time, usage.Rows[len(usage.Rows)-1].Time
		if !first.Equal(billingDay.AddDate(0, -1, 0)) || !last.Equal(billingDay.AddDate(0, 0, -1)) {
			t.Errorf("until %v, the rows run from %v to %v, want the billing month that ended then", billingDay, first, last)
		}

		if usage, err := c.Usage(ctx, key.Project, customers.UsageQuery{ByHour: true, Until: time.Now().Add(-2 * time.Hour)}); len(usage.Rows) != 24 {
			t.Errorf("by hour, there are %d rows and the error %v, want 24", len(usage.Rows), err)
		}

		usage, err = c.Usage(ctx, key.Project, customers.UsageQuery{Key: key.ID, Since: billingDay.AddDate(-1, 0, 0)})
		isExpired := func(g customers.Gap) bool { return g.Cause == "expired" }
		if len(usage.Rows) != 63 || !slices.ContainsFunc(usage.Gaps, isExpired) || len(usage.Warnings) != 1 {
			t.Errorf("a key's last year has %d rows, the gaps %v, the warnings %q and the error %v; want 63, an expired gap and a warning",
				len(usage.Rows), usage.Gaps, usage.Warnings, err)
		}

		for name, c := range map[string]struct{ err, want error }{
			"a backward range":      {errorOf(c.Usage(ctx, key.Project, customers.UsageQuery{Since: time.Now(), Until: billingDay})), customers.ErrInvalid},
			"a key by hour":         {errorOf(c.Usage(ctx, key.Project, customers.UsageQuery{Key: key.ID, ByHour: true})), customers.ErrInvalid},
			"a secret for an id":    {errorOf(c.Usage(ctx, key.Project, customers.UsageQuery{Key: key.Secret})), customers.ErrInvalid},
			"another project's key": {errorOf(c.Usage(ctx, key.Project, customers.UsageQuery{Key: foreign.ID})), customers.ErrNotFound},
		} {
			wantKind(t, "Usage with "+name, c.err, c.want)
		}
	})
}
