package e2e

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// restartingAPI is an API that can stop listening, with two gateways in front of it and three customers.
type restartingAPI struct {
	t         *testing.T
	address   string
	server    *httptest.Server
	gateways  []*harness.Gateway
	customers []*harness.Client
}

func startRestartingAPI(t *testing.T) *restartingAPI {
	a := &restartingAPI{t: t, address: redistest.FreeAddr(t)}
	a.listen()

	first := harness.Start(t, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": "http://" + a.address})
	a.gateways = []*harness.Gateway{first, harness.Start(t, first.Settings)}
	for range 3 {
		project := uuid.New()
		for _, g := range a.gateways {
			a.customers = append(a.customers, g.Client(t, project))
		}
	}
	return a
}

func (a *restartingAPI) listen() {
	listener, err := net.Listen("tcp", a.address)
	if err != nil {
		a.t.Fatal(err)
	}

	api := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), ReadHeaderTimeout: harness.MaxWait}
	a.server = &httptest.Server{Listener: listener, Config: api}
	a.server.Start()
	a.t.Cleanup(a.server.Close)
}

// serve sends the customers' requests for the duration d. It returns early if the first gateway reports critical notices.
func (a *restartingAPI) serve(d time.Duration) (critical []health.Notice) {
	for end := time.Now().Add(d); time.Now().Before(end) && len(critical) == 0; time.Sleep(min(time.Second, time.Until(end))) {
		for _, c := range a.customers {
			c.Do(harness.Get("/page"))
		}
		critical = a.gateways[0].Notices(health.Critical)
	}
	return critical
}

// restart is like serve, but the API is first down and then up for the given durations.
func (a *restartingAPI) restart(down, up time.Duration) (critical []health.Notice) {
	a.server.Close()
	if critical := a.serve(down); len(critical) > 0 {
		return critical
	}

	a.listen()
	return a.serve(up)
}

func TestStatus_TwoBriefAPIRestartsAreNotCritical(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	api := startRestartingAPI(t)
	api.serve(3 * time.Second)

	for _, pause := range []time.Duration{20 * time.Second, time.Minute} {
		if critical := api.restart(15*time.Second, pause); len(critical) > 0 {
			t.Fatalf("after the API was down for 15 s: got %+v, want nothing critical", critical)
		}
	}
}

func TestStatus_DetectsAPIThatKeepsCrashing(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	api := startRestartingAPI(t)
	api.serve(time.Second)

	began := time.Now()
	for range 7 {
		if critical := api.restart(22*time.Second, 8*time.Second); len(critical) > 0 {
			if !hasNotice(api.gateways[0], health.Critical, "the API couldn't be reached") {
				t.Errorf("while the API keeps crashing: got %+v, want a notice that it couldn't be reached", critical)
			}
			t.Logf("critical after %.0f s", time.Since(began).Seconds())
			return
		}
	}
	t.Error("the API was down for 22 s of every 30, for three and a half minutes; got nothing critical")
}
