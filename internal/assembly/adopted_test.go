package assembly_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// unreadableRegistry is a registry whose database is down.
type unreadableRegistry struct{ changes.Storage }

func (unreadableRegistry) Read(context.Context, changes.Query, func(changes.Change) error) error {
	return errors.New("the database is down")
}
func (unreadableRegistry) Reconnect(changes.Connections) {}
func (unreadableRegistry) Close() error                  { return nil }

func TestAdoptedKeys_Get503BeforeRegistryIsLoaded(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "content") }))
	t.Cleanup(api.Close)
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_POLICY_FILE": writePolicy(t, "routes: {/optional: {auth: optional}, /required: {auth: required}}"),
		"GATEWAY_REGISTRY":    "bolt://unused.db", "GATEWAY_REGISTRY_MANAGERS": uuid.NewString(),
	})
	must(t, err)
	url := serveGateway(t, open(t, gateway.Config{
		Store: newStore(t), Settings: &settings, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		Registry: func(configs.Settings) (io.Closer, error) { return unreadableRegistry{}, nil },
	}))

	credentials := map[string]string{"key": "a-key-that-the-customer-had", "platform": strings.Repeat("1a", 32), "short": "0123456789abcde"}
	for cell, want := range parseTable(`
		         optional required locks query
		key      503      503      503   in
		platform in       503      503   in
		short    401      401      401   in`) {
		name, path, _ := strings.Cut(cell, " ")
		headers := []string{"Authorization", "Bearer " + credentials[name]}
		if path == "query" {
			path = "optional?access_token=" + credentials[name]
			headers = []string{"Accept", "text/event-stream"}
		}

		if got := requestOutcome(t, "GET", url+"/"+path, headers); got != want {
			t.Errorf("%s: got %s, want %s", cell, got, want)
		}
	}
}
