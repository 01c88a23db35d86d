package e2e

import (
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// TestAuditStrict_RenewalsPassHAProxyWhileAllLogsFail runs the manual's recipe.
func TestAuditStrict_RenewalsPassHAProxyWhileAllLogsFail(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	project := uuid.New()
	shared := settings{
		"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_JWT_SECRET": newSecret(),
		"GATEWAY_POLICY_FILE": unlimited(t, project), "GATEWAY_UPSTREAM": startSilentUpstream(t),
	}
	one, two := start(t, shared), start(t, shared)

	balancer := command(t, shared) // isn't started: it only makes the client
	balancer.public = "http://" + startHAProxyWith(t, haproxyForStrict(t, one, two))
	c, token := balancer.client(t, project), uuid.New()
	c.acquire("held", token, 600).granted(http.StatusCreated)

	resumeOne := stallAuditLog(t, one, project)
	inARow := 0
	testkit.Eventually(t, "the second gateway gets all requests", func() bool {
		if inARow++; c.do(get("/")).status != http.StatusOK {
			inARow = 0
		}
		return inARow == 4
	})

	resumeTwo := stallAuditLog(t, two, project)
	testkit.Eventually(t, "haproxy has no gateway left", func() bool {
		r := c.do(get("/"))
		return r.status == http.StatusServiceUnavailable && r.header.Get(requestIDHeader) == ""
	})
	for range 4 {
		c.renew("held", token, 600).granted(http.StatusOK)
	}
	c.acquire("other", token, 600).want(http.StatusServiceUnavailable, "lock_service_unavailable")
	c.release("held", token).want(http.StatusNoContent, "")

	resumeOne()
	resumeTwo()
	testkit.Eventually(t, "requests are forwarded again", func() bool { return c.do(get("/")).status == http.StatusOK })
}

func TestAuditStrict_RenewalsPassTheRegionalHAProxyWhileTheLogsAtHomeFail(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	filler := uuid.New()
	strict := settings{"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_POLICY_FILE": unlimited(t, filler)}
	r := startRegions(t, strict, func(recipe string) string { return regionalForStrict(t, recipe) })
	c, token := r.visitor(t), uuid.New()
	c.acquire("held", token, 600).granted(http.StatusCreated)

	stallAuditLog(t, r.home, filler)
	testkit.Eventually(t, "haproxy has no gateway left at home", func() bool {
		fenced := c.do(get("/").with("X-Volcano-Fence", "held=1"))
		return fenced.status == http.StatusServiceUnavailable && fenced.header.Get(requestIDHeader) == ""
	})
	c.renew("held", token, 600).granted(http.StatusOK)
}

// strictRecipes returns the path of a file with the manual's recipes for a strict log.
func strictRecipes(t *testing.T) string {
	return pageSection(t, "../docs/load-balancers.md", "With a strict audit log")
}

// regionalForStrict changes the regional recipe as the manual says.
func regionalForStrict(t *testing.T, recipe string) string {
	page := contents(t, strictRecipes(t))
	rule := regexp.MustCompile(`use_backend running if locks \{.*\}`).FindString(page)
	options := regexp.MustCompile(`(  option .*\n)+`)

	_, home, _ := strings.Cut(recipe, "\nbackend home\n")
	running := "\nbackend running\n" + options.ReplaceAllString(home, options.FindString(page))
	return strings.Replace(recipe, "use_backend home", rule+"\n  use_backend home", 1) + running
}

// haproxyForStrict returns the recipe, and the backends that it adds to, for these gateways.
func haproxyForStrict(t *testing.T, one, two *gateway) string {
	before, backend, _ := strings.Cut(contents(t, productionPage), "default_backend gateways\n")
	rule := before[strings.LastIndex(before, "use_backend"):]
	backend, _, _ = strings.Cut(backend, "END\n")
	recipe := codeBlocks(t, strictRecipes(t), "haproxy")[0]

	server := func(g *gateway) string {
		return strings.TrimPrefix(g.public, "http://") + " port " + g.admin[strings.LastIndex(g.admin, ":")+1:]
	}
	return strings.NewReplacer(
		"gateways", "ready", // the listener has that name here
		"127.0.0.1:8080 port 9090", server(one), "127.0.0.1:8081 port 9091", server(two),
		"  option httpchk ", "  timeout check 20s\n  option httpchk ", // on a busy machine, haproxy would otherwise mark a slow gateway as down
	).Replace(rule + "default_backend gateways\n" + recipe + backend)
}

// stallAuditLog stops reading a gateway's audit log, and fills the pipe until the gateway is no longer ready.
func stallAuditLog(t *testing.T, g *gateway, project uuid.UUID) (resume func()) {
	g.stdout.stopReading()
	resume = sync.OnceFunc(g.stdout.resumeReading)
	t.Cleanup(resume)

	c := g.client(t, project)
	for range unreadRequests {
		c.read("filler").free()
	}
	testkit.Eventually(t, "the gateway isn't ready to forward", func() bool {
		status, body := g.adminGet("/readyz/forwarding")
		return status == http.StatusServiceUnavailable && strings.Contains(body, "audit log")
	})
	return resume
}
