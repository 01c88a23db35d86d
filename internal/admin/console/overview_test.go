package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/records/fleet"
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

func TestOverview_TilesAgreeWithANoticeAboutTheAPI(t *testing.T) {
	unreachable := []fleet.Gateway{{Name: "a", Instances: []fleet.Instance{{Service: "http://api", Address: "api:80", State: "unreachable"}}}}
	failed := forwarded(shop, "GET /a", 0)
	failed.Status = http.StatusBadGateway

	f := newTrafficFixture(t)
	f.gateways = unreachable
	f.send(3, failed)
	f.wantOrder("/", "is unreachable", "Failed in 5 minutes</a><b>3</b>", "!Failed at the API</a>")

	// The notice can outlast the failures, or come before they're counted.
	f = newTrafficFixture(t)
	f.gateways = unreachable
	f.wantOrder("/", "is unreachable", "!Failed in", "!Failed at the API</a>")

	f = newTrafficFixture(t)
	f.send(3, failed)
	f.wantOrder("/", "All is well", "Failed at the API</a>", "!Failed in")
}
