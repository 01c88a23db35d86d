package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// Usage doesn't count requests that couldn't reach the API.
func TestOverview_TilesAgreeWithTheFailureSummary(t *testing.T) {
	for _, usesLocks := range []bool{false, true} {
		f := newTrafficFixture(t)
		if usesLocks {
			f.use(time.Now(), ada, usage.LockPermitted, 0, 1)
		}
		e := forwarded(shop, "GET /a", 0)
		e.Status = http.StatusBadGateway
		f.send(92, e)

		f.wantOrder("/", "92 requests failed", "Failed in 5 minutes</a><b>92</b>", "!Failed at the API</a>")
	}
}
