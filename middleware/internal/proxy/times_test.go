package proxy_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store"
)

// These tests check only a lower bound for each phase of a request. The phases add up to the total duration, so the
// same time can't also be counted in another phase.
const (
	delay   = 30 * time.Millisecond
	delayMS = 30
)

func withAudit(s *configs.Settings) { s.AuditForwarded = configs.AuditAll }

func respondSlowly(http.ResponseWriter, *http.Request) { time.Sleep(delay) }

// lastEvent returns the most recent audit event.
func (g *gateway) lastEvent() *audit.Entry {
	g.t.Helper()
	lines := g.audit.Recent()
	e, err := audit.ParseEntry(lines[len(lines)-1])
	if err != nil {
		g.t.Fatal(err)
	}
	return e
}

func overheadMS(e *audit.Entry) float64 { return e.DurationMS - e.UpstreamMS - e.QueueMS }

func TestTimes_RecordsQueueAndUpstreamTime(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, respondSlowly, withCapacityOfOne, withAudit)

	waiter := g.queue(requestText("GET /a", "User-Agent: sdk/1"))
	time.Sleep(delay)
	g.free()
	waiter.read(http.MethodGet)
	if e := g.lastEvent(); e.QueueMS < delayMS || e.UpstreamMS < delayMS || overheadMS(e) < 0 || e.UserAgent != "sdk/1" {
		t.Errorf("after %v each in the queue and at the API: got event %s, want both times and the user agent recorded", delay, e.Line)
	}
}

func TestTimes_StoreCountsAsOverheadAndBodyWaitAsUpstream(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}), withAudit)
	g.store.decide = func() (store.Decision, error) {
		time.Sleep(delay)
		return lease(12, time.Hour)()
	}
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole})

	// The fence is checked twice: on arrival, and after connecting.
	c := g.connect()
	c.write(requestText("POST /a", key, "X-Volcano-Fence: import=12", "Expect: 100-continue", "Content-Length: 2"))
	readHead(c.r)
	time.Sleep(delay)
	c.write("{}")
	c.read(http.MethodPost)

	if e := g.lastEvent(); overheadMS(e) < 2*delayMS || e.UpstreamMS < delayMS || e.QueueMS != 0 {
		t.Errorf("after two store calls and a body wait of %v each: got event %s, want the calls as overhead and the wait as upstream time", delay, e.Line)
	}
}

func TestEvent_RecordsInstanceOnlyIfItWasTried(t *testing.T) {
	t.Parallel()
	dead := redistest.FreeAddr(t)
	g := startGateway(t, "http://"+dead, withAudit)

	project := uuid.New()
	g.setPolicy("plans: {free: {}, pro: {}}\nprojects: {%s: {plan: free}}\nroutes: {/pro: {auth: {roles: [service_role], plans: [pro]}}}", project)
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project})

	g.get("/pro", key)
	if e := g.lastEvent(); e.Code != "not_in_plan" || e.Plan != "free" || strings.Contains(string(e.Line), "upstream") {
		t.Errorf("a refusal has the event %s; want its plan, and no upstream", e.Line)
	}

	g.get("/", key)
	if e := g.lastEvent(); e.Status != http.StatusBadGateway || e.Upstream != dead || e.UpstreamMS == 0 {
		t.Errorf("a request to a dead instance has the event %s; want that instance, and its time", e.Line)
	}
}
