package proxy_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

func TestIPLists_ReloadEndsStreamsAndQueuedRequests(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	const onRoute = "routes: {/: {allowed_ips: [192.0.2.1]}}"

	for name, test := range map[string]struct{ policy, method, header string }{
		"blocked":   {"blocked_ips: [127.0.0.1]", http.MethodGet, "Accept: */*"},
		"route":     {onRoute, http.MethodGet, key},
		"preflight": {onRoute, http.MethodOptions, "Origin: https://a.example\r\nAccess-Control-Request-Method: GET"},
		"project":   {"projects: {" + project.String() + ": {allowed_ips: [192.0.2.1]}}", http.MethodGet, key},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			busy := startBusyGateway(t, serveEvents, withCapacityOfOne)
			waiter := busy.queue(requestText(test.method+" /", test.header))
			busy.setPolicy("%s", test.policy)
			busy.free()
			if r := waiter.read(test.method); r.StatusCode != http.StatusForbidden || !strings.Contains(r.body, "127.0.0.1") {
				t.Errorf("the queued request got %d %s, want a 403 that names its address", r.StatusCode, r.body)
			}

			g := startGateway(t, startUpstream(t, serveEvents))
			stream := g.openEvents(http.MethodGet, test.header)
			g.setPolicy("%s", test.policy)
			if _, err := io.ReadAll(stream); err != nil {
				t.Errorf("reading the stream: %v, want a normal end", err)
			}
		})
	}
}
