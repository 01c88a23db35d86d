package usage

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
)

// slowReads is a Storage that delays every Read.
type slowReads struct {
	Storage
	delay time.Duration
}

func (s slowReads) Read(ctx context.Context, selection Selection, visit func(Period, Entry)) error {
	time.Sleep(s.delay)
	return s.Storage.Read(ctx, selection, visit)
}

func TestAwaitBalances_WaitsForFirstReadOrTimeout(t *testing.T) {
	const longest = 2 * time.Second
	for name, c := range map[string]struct {
		hasLimits   bool
		delay, want time.Duration
	}{
		"a read in time":    {true, time.Second, time.Second},
		"a read that hangs": {true, 4 * time.Second, longest},
		"no limits":         {false, time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			m := Start(Config{
				Storage:   slowReads{InMemory(), c.delay},
				HasLimits: func() bool { return c.hasLimits }, Allowed: func(uuid.UUID) Allowance { return Allowance{} },
			})
			defer m.Close(t.Context())

			m.AwaitBalances(longest)
			m.AwaitBalances(longest) // the timeout runs from Start, not from each call
			if waited := time.Since(start); waited != c.want {
				t.Errorf("%s: waited %v, want %v", name, waited, c.want)
			}
		})
	}
}
