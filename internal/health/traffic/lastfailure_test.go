package traffic

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestMayBeFailing_LastsUntilTheRouteSucceeds(t *testing.T) {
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
				m.Note(&c.next)
				time.Sleep(c.wait)

				if got := m.MayBeFailing(5 * time.Minute); got != c.want {
					t.Errorf("MayBeFailing after a failure and %s: got %t, want %t", name, got, c.want)
				}
			})
		})
	}
}
