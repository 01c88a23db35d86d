package manual

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const productionPage = "../../docs/production.md"

// withFreePorts replaces each of these ports in a script with a free one.
func withFreePorts(t *testing.T, script string, ports ...string) string {
	for _, port := range ports {
		_, free, _ := net.SplitHostPort(redistest.FreeAddr(t))
		script = regexp.MustCompile(`\b`+port+`\b`).ReplaceAllString(script, free)
	}
	return script
}

// saveRedisSettings returns the command for a step that the guides describe in words: saving redis.md's settings.
func saveRedisSettings(t *testing.T) string {
	t.Helper()
	settings := fixture.CodeBlocks(t, guideSection(t, "redis.md", "Setting it up"), "")[0]
	return "cat > settings.conf <<'END'\n" + settings + "END\n"
}

// manualSteps holds replacement pairs for strings.NewReplacer. Most add a step that a reader would take without being
// told, like waiting for a server to start.
var manualSteps = []string{
	"gateway dev\n", "gateway dev & until [ -s gateway-data/env ]; do kill -0 $!; sleep 0.1; done; kill $!; wait $!\n",
	"> redis.log &\n", "> redis.log &\nuntil grep -q 'Ready to accept' redis.log; do kill -0 $!; sleep 0.1; done\n",
	"2> gateway-1.log &\n", "2> gateway-1.log & FIRST=$!\n",
	"requests_per_month: 1000000\n", "requests_per_month: 1000000\n  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22:\n    name: later\n",

	// On a busy machine, haproxy would otherwise mark a slow gateway as down.
	"timeout connect 5s\n", "timeout connect 5s\n  timeout check 20s\n",
}

// afterWalkthrough checks the page's claims about the finished setup. The revoked key must fail at both gateways. Then the
// first gateway shuts down while a worker sends requests.
const afterWalkthrough = `
status() { curl --silent --cacert cert.pem --output /dev/null --write-out '%{http_code} ' "$LOCKS_URL$1" -H "Authorization: Bearer $2"; }
echo "worker's key: $(status /orders "$LOCKS_KEY")"
until [ "$(status /orders "$API_KEY"; status /orders "$API_KEY")" = '401 401 ' ]; do sleep 0.3; done
kill $FIRST
while kill -0 $FIRST 2>/dev/null; do test "$(status /locks/demo "$LOCKS_KEY")" = '200 '; sleep 0.2; done
wait $FIRST
for i in 1 2; do test "$(status /locks/demo "$LOCKS_KEY")" = '200 '; done
export GATEWAY_ADMIN_ADDR=127.0.0.1:9091
until gateway usage --csv | grep shop; do sleep 0.3; done
gateway audit --project shop --path /orders --status 200 --json
`

// afterRegistrySetup registers a customer through the load balancer. It needs a manager's key in MANAGER_KEY.
const afterRegistrySetup = `
manage() { SSL_CERT_FILE=cert.pem LOCKS_KEY=$MANAGER_KEY gateway "$@"; }
manage project add acme plan=free
test "$(status /orders/1 "$(manage key issue acme --permissions orders)")" = '200 '
until gateway usage --month this --csv | grep ',acme,.*,free,1000,'; do sleep 0.3; done

# A stranger has the manager's key. No spelling of the path may get it into the registry.
ask() { curl --silent --cacert cert.pem --interface $1 --request-target "$2" $LOCKS_URL -H "Authorization: Bearer $MANAGER_KEY"; }
ask 127.0.0.1 /registry/projects | grep acme
for path in /registry/projects $LOCKS_URL/registry/projects /Registry/projects //registry/projects /%72egistry/projects \
  /registry%2Fprojects /locks/../registry/projects; do
  response=$(ask 127.0.0.2 $path)
  test -n "$response" -a "${response/acme/}" = "$response"
done
`

// TestProduction_ManualWalkthrough runs all commands in docs/production.md in one shell, on free ports.
func TestProduction_ManualWalkthrough(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()

	path := saveRedisSettings(t) + strings.Join(fixture.CodeBlocks(t, productionPage, "sh"), "")
	if !strings.HasSuffix(path, "\ngateway check --strict\n") {
		t.Fatal("the page's commands don't end with gateway check --strict")
	}
	path += afterWalkthrough

	cases.Run("Redis alone", func(t *testing.T) { runProductionWalkthrough(t, path) })
	cases.Run("usage and registry in PostgreSQL", func(t *testing.T) {
		runProductionWalkthrough(t, withPostgres(t, path, "GATEWAY_AUDIT_HISTORY"))
	})
	cases.Run("everything in PostgreSQL", func(t *testing.T) {
		runProductionWalkthrough(t, withPostgres(t, path, "GATEWAY_STORE"))
	})
}

// withPostgres adds the steps from docs/postgres.md and docs/registry.md to the script. Both the registry and the given
// variable point to the new database.
func withPostgres(t *testing.T, path, variable string) string {
	server := pgtest.Start(t)
	server.Exec(t, "ALTER DATABASE postgres OWNER TO postgres; DROP USER gateway") // the page creates it

	postgresURL := regexp.MustCompile(`postgres://\S+`)
	setUp := fixture.PageSection(t, "../../docs/postgres.md", "Setting it up")
	database := strings.Replace(postgresURL.FindString(fixture.CodeBlocks(t, setUp, "sh")[0]), "localhost:5432", server.Addr, 1)
	create := fmt.Sprintf("psql -v ON_ERROR_STOP=1 postgres://postgres@%s <<'END'\n%sEND\n", server.Addr, fixture.CodeBlocks(t, setUp, "sql")[0])

	turnOn := fixture.CodeBlocks(t, fixture.PageSection(t, "../../docs/registry.md", "Turning it on"), "sh")
	variables := variable + "=" + database + "\n" + postgresURL.ReplaceAllString(turnOn[0], database)
	managerKey := "MANAGER_KEY=$(" + turnOn[1] + ")"

	// The project that manualSteps adds to the policy is the manager.
	path = strings.NewReplacer(
		"source gateway.env; ", "source gateway.env\n"+variables,
		"\nroutes:\n", "\nplans: {free: {requests_per_month: 1000}}\nroutes:\n",
	).Replace(path)
	return create + path + managerKey + afterRegistrySetup
}

func runProductionWalkthrough(t *testing.T, script string) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "the API got %s over %s\n", r.URL.Path, r.Header.Get("X-Forwarded-Proto")) //nolint:gosec // only curl reads it
	}))
	defer api.Close()

	const defaults = "export GATEWAY_ADDR=127.0.0.1:8080 GATEWAY_ADMIN_ADDR=127.0.0.1:9090\n"
	script = withFreePorts(t, defaults+strings.NewReplacer(manualSteps...).Replace(script), "6380", "8080", "9090", "8081", "9091", "8443")
	out := harness.RunShell(t, strings.ReplaceAll(script, "http://127.0.0.1:3000", api.URL), "GATEWAY_STORE_TIMEOUT=20s")

	for _, want := range []string{
		"I hold the lock\n", "the API got /orders over https\n", `"code":"forbidden"`, "worker's key: 403",
		"policy and keys are valid", "30 days", `"key_id":"shop-1"`,
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing from the output:\n%s", want, out)
		}
	}
	if strings.Contains(out, "the API got /admin") {
		t.Errorf("/admin reached the API, want the policy to refuse it:\n%s", out)
	}
}
