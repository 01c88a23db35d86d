package assembly_test

import (
	"encoding/base64"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/asynclog"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/stores"
)

func TestWrappedKeys_WorkUntilRevokedAndAreNeverLogged(t *testing.T) {
	t.Parallel()
	logs, err := os.Create(filepath.Join(t.TempDir(), "logs"))
	must(t, err)
	t.Cleanup(func() { _ = logs.Close() })
	g, d := serveStreams(t, logs)

	const key = "a+key+of/TheOldApp=="
	project := projectPath(uuid.New())
	d.manage(t, "PUT", project, "{}")
	id := d.manage(t, "POST", project+"/keys", adoption(key, `"label": "old"`)).ID

	login := base64.StdEncoding.EncodeToString([]byte("api:" + key))
	forms := map[string]struct{ target, authorization string }{
		"Sanctum":           {"/", "Bearer 1|" + key},
		"Rails":             {"/", `Token token="` + key + `", nonce="1"`},
		"password":          {"/basic", "Basic " + login},
		"plus":              {"/?key=" + key, ""},
		"twice":             {"/?key=" + key + "&page=2&key=" + key, ""},
		"twice, in browser": {"/?apikey=" + key + "&apikey=" + key, ""},
	}
	streams := map[string]*http.Response{}
	for name, form := range forms {
		got := subscribe(t, d.proxy+form.target, form.authorization)
		if as := got.Header.Get("X-Got"); as != id {
			t.Errorf("%s: got status %d as the key %q, want 200 as %s", name, got.StatusCode, as, id)
		}
		streams[name] = got
	}

	d.manage(t, "DELETE", project+"/keys/"+id, "")
	for name, form := range forms {
		if _, err := io.ReadAll(streams[name].Body); err != nil {
			t.Errorf("%s: the revoked key's stream ended with %v, want a normal end", name, err)
		}
		if body, _ := io.ReadAll(subscribe(t, d.proxy+form.target, form.authorization).Body); !strings.Contains(string(body), "was revoked") {
			t.Errorf("%s: the revoked key got %q, want a refusal that says so", name, body)
		}
	}

	must(t, g.Close())
	logged, err := os.ReadFile(logs.Name())
	must(t, err)
	if text := string(logged); !strings.Contains(text, id) || strings.Contains(text, "TheOldApp") || strings.Contains(text, login) {
		t.Errorf("the logs should have the key's id, but not the key:\n%s", text)
	}
}

// serveStreams starts a gateway with a registry. Its API responds with endless event streams and puts the key ID in X-Got.
func serveStreams(t *testing.T, logs io.Writer) (*gateway.Gateway, *accessFixture) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		w.Header().Set("X-Got", r.Header.Get(protocol.HeaderKeyID))
		_ = http.NewResponseController(w).Flush() // the client notices an error
		<-r.Context().Done()
	}))
	t.Cleanup(api.Close)

	manager := uuid.New()
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_PROXY_AUTH": "required",
		"GATEWAY_POLICY_FILE": writePolicy(t, "routes: {/: {key_scheme: Token, key_query: key}, /basic: {key_scheme: Basic}}"),
		"GATEWAY_REGISTRY":    "bolt://" + filepath.Join(t.TempDir(), "registry.db"), "GATEWAY_REGISTRY_MANAGERS": manager.String(),
	})
	must(t, err)
	g := open(t, gateway.Config{
		Store: newStore(t), Registry: stores.Registry, Settings: &settings,
		AuditLog: logs, Logger: asynclog.Direct(slog.NewTextHandler(logs, &slog.HandlerOptions{Level: slog.LevelDebug})),
	})

	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: manager, Permissions: []string{manage}})
	must(t, err)
	return g, &accessFixture{proxy: serveGateway(t, g), credentials: map[string]string{"manager": key}}
}

func subscribe(t *testing.T, url, authorization string) *http.Response {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	must(t, err)
	request.Header.Set("Accept", "text/event-stream")
	if authorization != "" {
		request.Header.Set("Authorization", authorization)
	}

	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	must(t, err)
	t.Cleanup(func() { _ = response.Body.Close() })
	return response
}
