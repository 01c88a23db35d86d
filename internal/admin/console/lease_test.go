package console

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/lockcore"
)

func TestLease_Overdue(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		ttl, heldFor, left time.Duration
		want               bool
	}{
		"renewed in time":              {ttl: 300 * s, heldFor: time.Hour, left: 200 * s},
		"stopped renewing":             {ttl: 300 * s, heldFor: time.Hour, left: 100 * s, want: true},
		"short TTL, in time":           {ttl: 30 * s, heldFor: 10 * s, left: 20 * s},
		"short TTL, never renewed":     {ttl: 30 * s, heldFor: 20 * s, left: 10 * s, want: true},
		"long TTL, never renewed":      {ttl: time.Hour, heldFor: 50 * time.Minute, left: 10 * time.Minute},
		"not in the history":           {heldFor: 20 * s, left: 10 * s},
		"lease ended, in grace period": {ttl: 30 * s, heldFor: 30 * s, left: 0, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			now := time.Now()
			l := Lease{Result: lockcore.Result{AcquiredAt: now.Add(-c.heldFor), ExpiresAt: now.Add(c.left)}, At: now, TTL: c.ttl}
			if got := l.Overdue(); got != c.want {
				t.Errorf("Overdue() = %t, want %t (%d%% of the lease left)", got, c.want, l.LeftPercent())
			}
		})
	}
}

func TestLease_ReservationHasNotEnded(t *testing.T) {
	now := time.Now()
	l := Lease{Result: lockcore.Result{Holder: "next in line", AcquiredAt: now, ExpiresAt: now}, At: now}
	if !l.Held() || l.Ended() {
		t.Errorf("reservation: got Held() = %t and Ended() = %t, want true and false", l.Held(), l.Ended())
	}
}
