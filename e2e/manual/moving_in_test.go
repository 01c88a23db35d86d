package manual

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const movingInPage = "../../docs/moving-in.md"

// The API keys of an app's customers, in Django REST framework's format.
var (
	activeKey   = strings.Repeat("1a", 20)
	inactiveKey = strings.Repeat("2b", 20)
)

// appTables creates Django REST framework's tables, with only the columns that the page's query reads.
var appTables = fmt.Sprintf(`
CREATE TABLE auth_user (id integer, is_active boolean);
CREATE TABLE authtoken_token (key varchar(40), user_id integer);
INSERT INTO auth_user VALUES (1, true), (2, false);
INSERT INTO authtoken_token VALUES ('%s', 1), ('%s', 2);
GRANT SELECT ON auth_user, authtoken_token TO PUBLIC`, activeKey, inactiveKey)

// rehearsal simulates the traffic that nginx would mirror, then looks for the refusal in the audit history.
var rehearsal = fmt.Sprintf(`
status() { curl --silent --output /dev/null --write-out '%%{http_code}' "$LOCKS_URL$1" -H "Authorization: Token $2"; }
test $(status /orders/ %[1]s) = 200
test $(status /api-token-auth/ none) = 200
test $(status /inactive/ %[2]s) = 401
until gateway audit --status 4xx | grep /inactive/; do sleep 0.2; done
kill $DEV; wait $DEV
`, activeKey, inactiveKey)

// TestMovingIn_ManualWalkthrough runs all commands in docs/moving-in.md in one shell, on free ports.
func TestMovingIn_ManualWalkthrough(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	app := server.NewDatabase(t)
	app.Exec(t, appTables)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Got", r.Header.Get("X-Volcano-Project-Id")+" "+r.Header.Get("Authorization"))
	}))
	defer api.Close()

	blocks := fixture.CodeBlocks(t, movingInPage, "sh")
	policy := strings.TrimSuffix(strings.TrimPrefix(blocks[0], "cat > policy.yaml <<END\n"), "END\n")
	manager := uuid.New()
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy), "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_STORE": server.URL(), "GATEWAY_REGISTRY": server.URL(), "GATEWAY_REGISTRY_MANAGERS": manager.String(),
	}
	first, second := harness.Start(t, shared), harness.Start(t, shared)
	first.UntilAdmin(t, "/readyz", "")
	managerKey := first.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: manager, KeyID: "move", Permissions: []string{"registry.manage"}})

	script := strings.NewReplacer(
		"http://127.0.0.1:3001", api.URL, "http://10.0.0.1:8080", first.URL, "gateway audit --status 4xx\n", rehearsal,
		"gateway dev\n", "gateway dev & DEV=$!; until [ -s gateway-data/env ]; do kill -0 $DEV; sleep 0.1; done\n",
	).Replace(strings.Join(blocks, ""))
	out := harness.RunShell(t, withChecks(t, script, 3), "APP_DATABASE="+app.URL(), "MANAGER_KEY="+managerKey,
		"GATEWAY_ADDR="+redistest.FreeAddr(t), "GATEWAY_ADMIN_ADDR="+redistest.FreeAddr(t), "GATEWAY_STORE_TIMEOUT=20s")
	if strings.Contains(out, activeKey) || strings.Contains(out, inactiveKey) {
		t.Errorf("a key was printed:\n%s", out)
	}

	want := uuid.NewSHA1(uuid.NameSpaceURL, []byte("user-1")).String() + " Token " + activeKey
	for _, g := range []*harness.Gateway{first, second} {
		g.AddSecret(activeKey)
		send := func(key string) harness.Response {
			return g.ClientWith(t, "").Do(harness.Get("/orders/").With("Authorization", "Token "+key))
		}
		testkit.Eventually(t, "the API gets the customer's project and key", func() bool { return send(activeKey).Header.Get("X-Got") == want })
		send(inactiveKey).Want(http.StatusUnauthorized, "unauthorized")
	}
}

// TestMovingIn_DocumentedNginxConfig runs the nginx configuration from steps 4 and 5 while the first gateway is down.
func TestMovingIn_DocumentedNginxConfig(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the client notices an error
		if r.ContentLength < 0 {
			w.WriteHeader(http.StatusLengthRequired)
		}
	}))
	t.Cleanup(api.Close)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_REGISTRY": "bolt://" + t.TempDir() + "/registry.db", "GATEWAY_REGISTRY_MANAGERS": uuid.NewString(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/orders: {auth: optional}}"),
	})

	public := redistest.FreeAddr(t)
	private := redistest.FreeAddr(t)
	fixture.StartNginx(t, "", strings.NewReplacer(
		"listen 80", "listen "+public, "127.0.0.1:8079", private,
		"10.0.0.1:8080", redistest.FreeAddr(t), "10.0.0.2:8080", strings.TrimPrefix(g.URL, "http://"),
	).Replace(strings.Join(fixture.CodeBlocks(t, movingInPage, "nginx")[1:], "")))

	keys := "/registry/projects/" + uuid.NewString() + "/keys"
	for _, c := range []struct {
		name, url string
		size      int
		want      int
	}{
		{"the app reaches the registry", private + keys, 0, http.StatusUnauthorized},
		{"a client doesn't reach the registry", public + keys, 0, http.StatusForbidden},
		{"the API gets a chunked body with its length", public + "/orders/", 512 << 10, http.StatusOK},
	} {
		sent, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+c.url, strings.NewReader(strings.Repeat("x", c.size)))
		if err != nil {
			t.Fatal(err)
		}
		sent.TransferEncoding = []string{"chunked"}

		got, err := api.Client().Do(sent)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		_ = got.Body.Close() // only the status matters
		if got.StatusCode != c.want {
			t.Errorf("%s: got status %d, want %d", c.name, got.StatusCode, c.want)
		}
	}
}
