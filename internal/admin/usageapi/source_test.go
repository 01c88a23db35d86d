package usageapi

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/storage/kv"
)

func TestBill_FailsOnlyIfARetryCanCureIt(t *testing.T) {
	for _, c := range []struct {
		name          string
		gap           string // its cause
		registryError error
		wantError     string
	}{
		{name: "unreadable registry", registryError: errors.New("the registry can't be read"), wantError: "the registry can't be read"},
		{name: "gateway that is a few seconds behind", gap: "late", wantError: "Gateway g1 has written its usage only up to"},
		{name: "gateway that can't write", gap: "failing", wantError: "still buffered"},
		{name: "gateway that may come back", gap: "silent", wantError: "can't reach the store"},
		{name: "failover", gap: "lower", wantError: "may still restore it"},
		{name: "crash", gap: "ended"},
		{name: "first month", gap: "began"},
		{name: "interrupted copy", gap: "unfinished"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var result usage.Result
			if c.gap != "" {
				result.Gaps = []usage.Gap{{Cause: c.gap, Gateway: "g1"}}
			}
			source := sourceOf(readerFunc(func(usage.Query) usage.Result { return result }), nil)
			source.Past = func(context.Context, time.Time, time.Time) (map[uuid.UUID]registry.PastProject, error) {
				return nil, c.registryError
			}

			// The current month's bill is never final, so any gap in it is only a caveat.
			for month, isFinal := range map[string]bool{"2020-11": true, "this": false} {
				wantsError := c.registryError != nil || (isFinal && c.wantError != "")
				bill, err := source.Bill(t.Context(), month)
				r := get(t, New(source), "month="+month)
				switch {
				case !wantsError && (err != nil || len(bill.Gaps) != 1 || r.Code != http.StatusOK):
					t.Errorf("month %s: got the gaps %v, the error %v and status %d, want a bill with one gap", month, bill.Gaps, err, r.Code)
				case wantsError && (err == nil || r.Code != http.StatusServiceUnavailable || !strings.Contains(r.Body.String(), c.wantError)):
					t.Errorf("month %s: got the error %v and the response %d %s, want 503 with %q", month, err, r.Code, r.Body, c.wantError)
				}
			}

			if r := get(t, New(source), "since=2020-11&until=2020-12"); r.Code != http.StatusOK {
				t.Errorf("a report that isn't a bill: got %d %s, want 200", r.Code, r.Body)
			}
		})
	}
}

func TestBill_RefusesAMonthThatHasNotEnded(t *testing.T) {
	source := sourceOf(readerFunc(func(usage.Query) usage.Result { return usage.Result{} }), nil)

	current := time.Now().UTC().Format(monthLayout)
	if _, err := source.Bill(t.Context(), current); err == nil || errors.Is(err, ErrInvalidMonth) {
		t.Errorf("bill for %s: got the error %v, want one that allows a retry", current, err)
	}
	if _, err := source.Bill(t.Context(), "November"); !errors.Is(err, ErrInvalidMonth) {
		t.Errorf("bill for November: got the error %v, want ErrInvalidMonth", err)
	}
}

func TestBill_WaitsForTheOtherGatewaysAfterTheEndOfAMonth(t *testing.T) {
	for _, c := range []struct {
		name               string
		asked, timeout     time.Duration // asked is the time after the month's end
		isCutOff           bool
		wantWait, wantMost time.Duration
	}{
		{name: "at midnight", timeout: time.Minute, wantWait: 2 * time.Second, wantMost: 2200 * time.Millisecond},
		{name: "once the other has written", asked: 3 * time.Second, timeout: time.Minute},
		{name: "short deadline", asked: time.Millisecond, timeout: 1500 * time.Millisecond, wantMost: time.Second},
		{name: "the other has crashed", timeout: time.Minute, isCutOff: true, wantWait: 10 * time.Second, wantMost: 15 * time.Second},
		{name: "long after the crash", asked: 20 * time.Second, timeout: time.Minute, isCutOff: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				end := usage.Month.At(time.Now()).End()
				store := kv.InMemory()
				start := func(name string, link *flakyDB) *usage.Meter {
					at := link.location()
					m := usage.Start(usage.Config{Storage: at.Usage, Lists: at.Lists, Gateway: name, Logger: slog.New(slog.DiscardHandler)})
					t.Cleanup(func() {
						link.isDown.Store(false)
						m.Close(context.Background())
					})
					return m
				}

				// The other gateway writes two seconds into the month, and this one a second later.
				time.Sleep(time.Until(end.Add(-8 * time.Second)))
				link := &flakyDB{DB: store}
				other := start("other", link)
				time.Sleep(time.Second)
				source := sourceOf(start("own", &flakyDB{DB: store}), nil)

				time.Sleep(6 * time.Second)
				other.Add(usage.Request{Time: time.Now(), Project: uuid.UUID{1}})
				link.isDown.Store(c.isCutOff)
				time.Sleep(time.Until(end.Add(c.asked)))

				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				bill, err := source.Bill(ctx, "last")

				if waited := time.Since(end) - c.asked; waited < c.wantWait || waited > c.wantMost {
					t.Errorf("waited for %s, want %s to %s", waited, c.wantWait, c.wantMost)
				}
				switch wantsError := c.isCutOff || c.timeout < time.Minute; {
				case wantsError && (err == nil || !strings.Contains(err.Error(), "Gateway other")):
					t.Errorf("got the error %v, want one that names the other gateway", err)
				case !wantsError && (err != nil || len(bill.Lines) != 1):
					t.Errorf("got the lines %v and the error %v, want the other gateway's usage", bill.Lines, err)
				}
			})
		})
	}
}
