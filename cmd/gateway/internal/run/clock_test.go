package run

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
)

// failingRenewals is a gateway that grants and releases locks. It responds to renewals with this status, or not at all
// if the status is 0.
type failingRenewals struct{ status int }

func (g failingRenewals) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	switch {
	case r.Method != http.MethodPatch:
		fmt.Fprint(w, `{"fencing_token":1}`)
	case g.status == 0:
		<-r.Context().Done()
		return nil, r.Context().Err()
	default:
		w.WriteHeader(g.status)
	}
	return w.Result(), nil
}

func TestRun_MentionsClockOnlyIfItJumped(t *testing.T) {
	const clock = "its clock was changed"
	for name, test := range map[string]struct {
		status int
		jumps  bool
	}{
		"jump while a renewal is in flight": {0, true},
		"jump and a failed renewal":         {http.StatusServiceUnavailable, true},
		"no response":                       {0, false},
		"failed renewal":                    {http.StatusServiceUnavailable, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client := locks.New("https://gateway.example.com", "sk-key")
				client.HTTPClient.Transport = failingRenewals{test.status}
				lease, err := client.Acquire(t.Context(), "report", locks.TTL(30*time.Second))
				if err != nil {
					t.Fatal(err)
				}
				defer lease.Release(t.Context()) //nolint:errcheck // only stops the renewals

				p := &player{t: t, told: make(chan bool, 1)}
				r := &lockedRun{Options: Options{TTL: 30 * time.Second, Grace: 14 * time.Second}, stderr: &p.stderr, holder: p}
				c := command{lockedRun: r, lease: lease, started: time.Now()}

				// This test can't set the client's clock, so it simulates a jump with a long gap between two lease checks.
				gap := 100 * time.Millisecond
				if test.jumps {
					gap = 16 * time.Second
				}
				for c.stopIfNeeded(t.Context()); c.stopped == 0; c.stopIfNeeded(t.Context()) {
					time.Sleep(gap)
				}

				if said := p.stderr.String(); strings.Contains(said, clock) != test.jumps {
					t.Errorf("with %v between checks: got the message %q, want it to contain %q: %t", gap, said, clock, test.jumps)
				}
			})
		})
	}
}
