package traffic

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestUnrecovered_LastsUntilTheRouteSucceeds(t *testing.T) {
	for name, c := range map[string]struct {
		next Request
		wait time.Duration
		want bool
	}{
		"a success":                  {next: Request{ForRoute: Good}},
		"a success on another route": {next: Request{Route: Guarded, ForRoute: Good}, want: true},
		"the API's own 404":          {next: Request{ForRoute: Good, IsErrorStatus: true}, want: true},
		"a client that disconnects":  {next: Request{ForRoute: Doubtful}, want: true},
		"a short silence":            {wait: 4 * time.Minute, want: true},
		"a long silence":             {wait: 6 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := startOn(t, lists.InMemory())
				m.Note(&Request{Route: "/removed", ForRoute: Failed})
				m.Note(&Request{ForRoute: Failed})
				failed := time.Now()
				m.Note(&c.next)
				time.Sleep(c.wait)

				route, at := m.Unrecovered(5 * time.Minute)
				if isNamed := route == "GATEWAY_UPSTREAM" && at.Equal(failed); isNamed != c.want || at.IsZero() == c.want {
					t.Errorf("after a failure at %v and %s: got the route %q and the time %v, want that failure: %t", failed, name, route, at, c.want)
				}
			})
		})
	}
}
