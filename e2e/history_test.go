package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestHistory_SurvivesStoreOutageAndGatewayReplacement(t *testing.T) {
	t.Parallel()
	redis := redistest.Start(t)
	shared := harness.Settings{
		"GATEWAY_STORE":          redis.URL(),
		"GATEWAY_REDIS_RECOVERY": "0",
		"GATEWAY_UPSTREAM":       fixture.StartFailingAPI(t).URL,
		"GATEWAY_JWT_SECRET":     harness.NewSecret(),
	}
	project, owner, retried := uuid.New(), uuid.New(), uuid.NewString()
	var at [3]*harness.Client
	for i := range at {
		at[i] = harness.Start(t, shared).Client(t, project)
	}
	statuses := map[string]int{}
	note := func(r harness.Response) { statuses[r.Header.Get(harness.RequestIDHeader)] = r.Status }
	note(at[0].Do(harness.Acquire("report", owner, 600).With(harness.HolderHeader, "cron-1")))

	redis.Kill()
	retry := harness.Acquire("import", uuid.New(), 600).With(harness.RequestIDHeader, retried).With(harness.HolderHeader, "importer-7")
	for _, c := range at {
		c.Do(retry).Want(http.StatusServiceUnavailable, "lock_service_unavailable")
		note(c.Read("report"))
		note(c.Do(harness.Get("/orders")))
	}
	redis.Restart(t)
	note(at[1].UntilDecided(harness.Release("report", owner)))
	at[2].UntilDecided(retry).Granted(http.StatusCreated)
	for _, c := range at {
		testkit.Eventually(t, "the history is written", func() bool {
			_, metrics := c.Gateway.AdminGet("/metrics")
			return strings.Contains(metrics, "\ngateway_audit_history_waiting_events 0\n")
		})
		note(c.Do(harness.Get("/last")))
		c.Gateway.Stop()
	}

	g, b := harness.Start(t, shared), openBrowser(t)
	for id, status := range statuses {
		if r := harness.Call(t, nil, "", "audit", id, "--json", "--admin", g.AdminURL); !strings.Contains(r.Stdout, fmt.Sprintf(`"status":%d`, status)) {
			t.Errorf("gateway audit %s: want status %d, got %+v", id, status, r)
		}
		b.open(g.AdminURL+"/?q="+id, strconv.Itoa(status), "Gateway")
	}
	r := harness.Call(t, nil, "", "audit", retried, "--admin", g.AdminURL)
	if !regexp.MustCompile(`^ARRIVED.*\n(.* 503 .*\n){3,}.* 201 .*importer-7\)\n$`).MatchString(r.Stdout) {
		t.Errorf("gateway audit for the retried request: got %+v, want at least three 503s and then a 201", r)
	}
	b.open(g.AdminURL, "importer-7")
	b.open(g.AdminURL+"/projects/"+project.String()+"/locks/report", "cron-1", ", released")
	b.open(g.AdminURL+"/requests/"+retried, "the store was unavailable")
	b.follow(`.card:not(.bad) a[href*="until"]`)
	b.do(chromedp.WaitVisible(`.timeline`))
	b.wantText("shows the history up to", "importer-7")
}

func TestHistory_FrozenServerDoesNotAffectLocks(t *testing.T) {
	t.Parallel()
	redis, login := harness.StartRedis(t), harness.Settings{"GATEWAY_ADMIN_PASSWORD_FILE": harness.WriteFile(t, "password", "p@ss:word/1\r\n")}
	redis.Signal(t, syscall.SIGSTOP)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_AUDIT_HISTORY":       redis.URL(),
		"GATEWAY_ADMIN_PASSWORD_FILE": login["GATEWAY_ADMIN_PASSWORD_FILE"],
	})
	c, search := g.Client(t, uuid.New()), []string{"audit", "--since", "1h", "--admin", g.AdminURL}
	c.Acquire("before", uuid.New(), 60).Granted(http.StatusCreated)
	harness.Call(t, nil, "", search...).WantError(t, "--password-file")
	harness.Call(t, login, "", search...).WantError(t, "the audit history can't be read")
	c.Acquire("meanwhile", uuid.New(), 60).Granted(http.StatusCreated)
	g.WantAdmin("/readyz", http.StatusOK, "ok")

	redis.Signal(t, syscall.SIGCONT)
	testkit.Eventually(t, "both events are found", func() bool { return strings.Count(harness.Call(t, login, "", search...).Stdout, "acquire") == 2 })
}

func TestAudit_ForwardedRequests(t *testing.T) {
	t.Parallel()
	api := fixture.StartFailingAPI(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1/32"})
	project := uuid.New()
	user := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "user-7", ExpiresAt: time.Now().Add(time.Hour)}))
	user.Do(harness.Get("/orders?token=secret").With("X-Request-Id", "lb-1").With("X-Forwarded-For", "192.0.2.7")).AuditLine(t).WantFields(t, harness.Record{
		"operation": "forward", "project_id": project.String(), "user_id": "user-7", "method": "GET", "path": "/orders", "status": 500.0,
		"upstream": api.Listener.Addr().String(), "client": "192.0.2.7", "proxy_request_id": "lb-1",
	})
	g.Client(t, project).Do(harness.Get("/orders").With("X-Volcano-Fence", "report=1")).
		AuditLine(t).WantFields(t, harness.Record{"lock_key": "report", "code": "lease_ended", "reason": "the request sent 1"})

	id := uuid.NewString()
	if _, err := user.Send(harness.Get("/cut").With(harness.RequestIDHeader, id)); err == nil {
		t.Error("GET /cut: got a complete response, want a truncated one")
	}
	g.WantAdmin("/audit?request_id="+id, http.StatusOK, `"status":200,"code":"response_incomplete"`)
}
