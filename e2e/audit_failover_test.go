package e2e

import (
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// This test uses the haproxy configuration from the manual.
func TestAuditStrict_HAProxyForwardsRenewalsWhenAllLogsFail(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	project := uuid.New()
	shared := harness.Settings{
		"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project), "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t),
	}
	one, two := harness.Start(t, shared), harness.Start(t, shared)

	balancer := harness.New(t, shared) // never started; only used to create the client
	balancer.URL = "http://" + startHAProxyWith(t, haproxyForStrict(t, one, two))
	c, token := balancer.Client(t, project), uuid.New()
	c.Acquire("held", token, 600).Granted(http.StatusCreated)

	resumeOne := stallAuditLog(t, one, project)
	consecutive := 0
	testkit.Eventually(t, "the second gateway gets all requests", func() bool {
		if consecutive++; c.Do(harness.Get("/")).Status != http.StatusOK {
			consecutive = 0
		}
		return consecutive == 4
	})

	resumeTwo := stallAuditLog(t, two, project)
	testkit.Eventually(t, "haproxy has marked both gateways as down", func() bool {
		r := c.Do(harness.Get("/"))
		return r.Status == http.StatusServiceUnavailable && r.Header.Get(harness.RequestIDHeader) == ""
	})
	for range 4 {
		c.Renew("held", token, 600).Granted(http.StatusOK)
	}
	c.Acquire("other", token, 600).Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	c.Release("held", token).Want(http.StatusNoContent, "")

	resumeOne()
	resumeTwo()
	testkit.Eventually(t, "requests are forwarded again", func() bool { return c.Do(harness.Get("/")).Status == http.StatusOK })
}

func TestAuditStrict_RegionalHAProxyForwardsRenewalsWhenHomeRegionLogsFail(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	filler := uuid.New()
	strict := harness.Settings{"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_POLICY_FILE": fixture.Unlimited(t, filler)}
	r := startRegions(t, strict, func(recipe string) string { return regionalForStrict(t, recipe) })
	c, token := r.visitor(t), uuid.New()
	c.Acquire("held", token, 600).Granted(http.StatusCreated)

	stallAuditLog(t, r.home, filler)
	testkit.Eventually(t, "haproxy has marked the home region as down", func() bool {
		fenced := c.Do(harness.Get("/").With("X-Volcano-Fence", "held=1"))
		return fenced.Status == http.StatusServiceUnavailable && fenced.Header.Get(harness.RequestIDHeader) == ""
	})
	c.Renew("held", token, 600).Granted(http.StatusOK)
}

// strictRecipes returns the path of a file that holds the manual's haproxy recipes for a strict audit log.
func strictRecipes(t *testing.T) string {
	return fixture.PageSection(t, "../docs/load-balancers.md", "With a strict audit log")
}

// regionalForStrict adapts the regional recipe to a strict audit log, following the manual.
func regionalForStrict(t *testing.T, recipe string) string {
	page := harness.ReadFile(t, strictRecipes(t))
	rule := regexp.MustCompile(`use_backend running if locks \{.*\}`).FindString(page)
	options := regexp.MustCompile(`(  option .*\n)+`)

	_, home, _ := strings.Cut(recipe, "\nbackend home\n")
	running := "\nbackend running\n" + options.ReplaceAllString(home, options.FindString(page))
	return strings.Replace(recipe, "use_backend home", rule+"\n  use_backend home", 1) + running
}

// haproxyForStrict combines the strict audit recipe with the production backends that it extends, and points both at
// the given gateways.
func haproxyForStrict(t *testing.T, one, two *harness.Gateway) string {
	before, backend, _ := strings.Cut(harness.ReadFile(t, "../docs/production.md"), "default_backend gateways\n")
	rule := before[strings.LastIndex(before, "use_backend"):]
	backend, _, _ = strings.Cut(backend, "END\n")
	recipe := fixture.CodeBlocks(t, strictRecipes(t), "haproxy")[0]

	server := func(g *harness.Gateway) string {
		return strings.TrimPrefix(g.URL, "http://") + " port " + g.AdminURL[strings.LastIndex(g.AdminURL, ":")+1:]
	}
	return strings.NewReplacer(
		"gateways", "ready", // startHAProxyWith already uses "gateways" for its listener
		"127.0.0.1:8080 port 9090", server(one), "127.0.0.1:8081 port 9091", server(two),
		"  option httpchk ", "  timeout check 20s\n  option httpchk ", // on a busy machine, haproxy would otherwise mark a slow gateway as down
	).Replace(rule + "default_backend gateways\n" + recipe + backend)
}

// stallAuditLog stops reading a gateway's audit log, and fills the pipe until the gateway is no longer ready.
func stallAuditLog(t *testing.T, g *harness.Gateway, project uuid.UUID) (resume func()) {
	g.Stdout.StopReading()
	resume = sync.OnceFunc(g.Stdout.ResumeReading)
	t.Cleanup(resume)

	c := g.Client(t, project)
	for range unreadRequests {
		c.Read("filler").Free()
	}
	testkit.Eventually(t, "the gateway isn't ready to forward", func() bool {
		status, body := g.AdminGet("/readyz/forwarding")
		return status == http.StatusServiceUnavailable && strings.Contains(body, "audit log")
	})
	return resume
}
