package assembly_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestAudit_LogsMoreRefusalsForKnownKeys(t *testing.T) {
	t.Parallel()
	const sent, throttled = 60, 50
	past := time.Now().Add(-time.Hour)

	for name, c := range map[string]struct {
		setting, path string
		grant         auth.Grant
		status, lines int
	}{
		"a route for users":    {"all", "/users", auth.Grant{}, 403, sent},
		"a denied route":       {"all", "/admin", auth.Grant{}, 403, sent},
		"an ambiguous path":    {"all", "/a/..%2fadmin", auth.Grant{}, 400, sent},
		"a revoked key":        {"all", "/", auth.Grant{KeyID: "leaked"}, 401, sent},
		"an expired key":       {"all", "/admin", auth.Grant{ExpiresAt: past.Add(time.Minute)}, 403, sent},
		"locks, not permitted": {"all", "/locks/a", auth.Grant{Permissions: []string{"orders"}}, 403, sent},
		"locks, revoked":       {"all", "/locks/a", auth.Grant{KeyID: "leaked"}, 401, sent},
		"the anon key":         {"all", "/users", auth.Grant{Kind: auth.Anon}, 403, throttled},
		"the anon key, locks":  {"all", "/locks/a", auth.Grant{Kind: auth.Anon}, 403, throttled},
		"only errors":          {"errors", "/users", auth.Grant{}, 403, throttled},
	} {
		t.Run(name, func(t *testing.T) {
			grant := c.grant
			grant.Kind = cmp.Or(grant.Kind, auth.ServiceRole)
			grant.Project = uuid.New()
			grant.IssuedAt = past
			if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
				grant.Permissions = []string{"*"}
			}
			key, err := auth.Mint([]byte(secret), grant)
			must(t, err)

			began := time.Now()
			log := auditRefusals(t, c.setting, grant.Project, func(url string) {
				for range sent {
					request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+c.path, nil)
					must(t, err)
					request.Header.Set("Authorization", "Bearer "+key)
					response, err := http.DefaultClient.Do(request)
					must(t, err)
					_, _ = io.Copy(io.Discard, response.Body)
					must(t, response.Body.Close())
				}
			})

			lines := log.Count(`"request_id"`, grant.Project.String(), fmt.Sprint(`"status":`, c.status))
			hadTwoPeriods := time.Since(began) > 10*time.Second
			if lines < c.lines || (lines > c.lines && !hadTwoPeriods) {
				t.Errorf("%d of %d requests were audited with their project and status %d, want %d:\n%.500s", lines, sent, c.status, c.lines, log)
			}
		})
	}
}

// auditRefusals runs a gateway until send returns, then returns its audit log.
func auditRefusals(t *testing.T, setting string, project uuid.UUID, send func(url string)) *testkit.Log {
	const policy = "routes: {/: {auth: required}, /users: {auth: {roles: [authenticated]}}, /admin: {auth: deny}}\n" +
		"projects: {PROJECT: {revoked_keys: [leaked]}}"
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_AUDIT_FORWARDED": setting, "GATEWAY_AUDIT_HISTORY": "memory",
		"GATEWAY_UPSTREAM": "http://" + redistest.FreeAddr(t), "GATEWAY_POLICY_FILE": writePolicy(t, strings.ReplaceAll(policy, "PROJECT", project.String())),
	})
	must(t, err)
	log := &testkit.Log{}
	g := open(t, gateway.Config{Store: newStore(t), Settings: &settings, AuditLog: log, Logger: slog.New(slog.DiscardHandler)})

	public, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	admin, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	served := make(chan error, 1)
	go func() { served <- g.Serve(ctx, public, admin) }()

	send("http://" + public.Addr().String())
	stop()
	must(t, testkit.Receive(t, served, "the gateway to shut down"))
	must(t, g.Close())
	return log
}
