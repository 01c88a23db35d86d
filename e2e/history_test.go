package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// startFailingAPI starts an upstream whose response to /cut breaks off. Other requests get a 500.
func startFailingAPI(t *testing.T) *httptest.Server {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/cut" {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		_ = http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(api.Close)
	return api
}

// untilDecided repeats a lock request while the store is unavailable.
func (c *client) untilDecided(r request) (got response) {
	c.t.Helper()
	testkit.Eventually(c.t, "the store decides", func() bool {
		got = c.do(r)
		return got.status != http.StatusServiceUnavailable
	})
	return got
}

func TestHistory_OutlivesAnOutageAndAllGateways(t *testing.T) {
	t.Parallel()
	redis := redistest.Start(t)
	shared := settings{
		"GATEWAY_STORE": redis.URL(), "GATEWAY_REDIS_RECOVERY": "0", "GATEWAY_UPSTREAM": startFailingAPI(t).URL, "GATEWAY_JWT_SECRET": newSecret(),
	}
	project, owner, retried := uuid.New(), uuid.New(), uuid.NewString()
	var at [3]*client
	for i := range at {
		at[i] = start(t, shared).client(t, project)
	}
	statuses := map[string]int{}
	note := func(r response) { statuses[r.header.Get(requestIDHeader)] = r.status }
	note(at[0].do(acquire("report", owner, 600).with(holderHeader, "cron-1")))

	redis.Kill()
	retry := acquire("import", uuid.New(), 600).with(requestIDHeader, retried).with(holderHeader, "importer-7")
	for _, c := range at {
		c.do(retry).want(http.StatusServiceUnavailable, "lock_service_unavailable")
		note(c.read("report"))
		note(c.do(get("/orders")))
	}
	redis.Restart(t)
	note(at[1].untilDecided(release("report", owner)))
	at[2].untilDecided(retry).granted(http.StatusCreated)
	for _, c := range at {
		testkit.Eventually(t, "the history is written", func() bool {
			_, metrics := c.gateway.adminGet("/metrics")
			return strings.Contains(metrics, "\ngateway_audit_history_waiting_events 0\n")
		})
		note(c.do(get("/last")))
		c.gateway.stop()
	}

	g, b := start(t, shared), openBrowser(t)
	for id, status := range statuses {
		if r := call(t, nil, "", "audit", id, "--json", "--admin", g.admin); !strings.Contains(r.stdout, fmt.Sprintf(`"status":%d`, status)) {
			t.Errorf("request %s had status %d: %+v", id, status, r)
		}
		b.open(g.admin+"/?q="+id, strconv.Itoa(status), "Gateway")
	}
	if r := call(t, nil, "", "audit", retried, "--admin", g.admin); !regexp.MustCompile(`^ARRIVED.*\n(.* 503 .*\n){3,}.* 201 .*importer-7\)\n$`).MatchString(r.stdout) {
		t.Errorf("attempts: %+v", r)
	}
	b.open(g.admin, "importer-7")
	b.open(g.admin+"/projects/"+project.String()+"/locks/report", "cron-1", ", released")
	b.open(g.admin+"/requests/"+retried, "the store was unavailable")
	b.follow(`.card:not(.bad) a[href*="until"]`)
	b.do(chromedp.WaitVisible(`.timeline`))
	b.wantText("shows the history up to", "importer-7")
}

func TestHistory_FrozenServerCostsNoLock(t *testing.T) {
	t.Parallel()
	redis, login := startRedis(t), settings{"GATEWAY_ADMIN_PASSWORD_FILE": writeFile(t, "password", "p@ss:word/1\r\n")}
	redis.Signal(t, syscall.SIGSTOP)
	g := start(t, settings{"GATEWAY_AUDIT_HISTORY": redis.URL(), "GATEWAY_ADMIN_PASSWORD_FILE": login["GATEWAY_ADMIN_PASSWORD_FILE"]})
	c, search := g.client(t, uuid.New()), []string{"audit", "--since", "1h", "--admin", g.admin}
	c.acquire("before", uuid.New(), 60).granted(http.StatusCreated)
	call(t, nil, "", search...).wantError(t, "--password-file")
	call(t, login, "", search...).wantError(t, "the audit history can't be read")
	c.acquire("meanwhile", uuid.New(), 60).granted(http.StatusCreated)
	g.wantAdmin("/readyz", http.StatusOK, "ok")

	redis.Signal(t, syscall.SIGCONT)
	testkit.Eventually(t, "both events are found", func() bool { return strings.Count(call(t, login, "", search...).stdout, "acquire") == 2 })
}

func TestAudit_ForwardedRequests(t *testing.T) {
	t.Parallel()
	api := startFailingAPI(t)
	g := start(t, settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1/32"})
	project := uuid.New()
	user := g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "user-7", ExpiresAt: time.Now().Add(time.Hour)}))
	user.do(get("/orders?token=secret").with("X-Request-Id", "lb-1").with("X-Forwarded-For", "192.0.2.7")).auditLine(t).wantMembers(t, record{
		"operation": "forward", "project_id": project.String(), "user_id": "user-7", "method": "GET", "path": "/orders", "status": 500.0,
		"upstream": api.Listener.Addr().String(), "client": "192.0.2.7", "proxy_request_id": "lb-1",
	})
	g.client(t, project).do(get("/orders").with("X-Volcano-Fence", "report=1")).auditLine(t).wantMembers(t, record{"lock_key": "report", "code": "lease_ended"})

	id := uuid.NewString()
	if _, err := user.send(get("/cut").with(requestIDHeader, id)); err == nil {
		t.Error("the response is complete")
	}
	g.wantAdmin("/audit?request_id="+id, http.StatusOK, `"status":200,"code":"response_incomplete"`)
}
