package assembly_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
)

func TestAdmin_UnknownPathGetsAPageOnlyInABrowser(t *testing.T) {
	t.Parallel()
	h := newHost(t, fiber.Config{})
	for accept, want := range map[string]string{
		"text/html,application/xhtml+xml,*/*;q=0.8": "<h1>Page not found</h1>",
		"*/*": `{"error":"Not found.`,
		"":    `{"error":"Not found.`,
	} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/trafic", nil)
		request.Header.Set("Accept", accept)
		got := httptest.NewRecorder()
		h.Admin().ServeHTTP(got, request)

		if got.Code != http.StatusNotFound || !strings.Contains(got.Body.String(), want) {
			t.Errorf("GET /trafic, accepting %q: got %d %s, want 404 with %q", accept, got.Code, got.Body, want)
		}
	}
}

func TestAdmin_JobsRefuseTheNilUUID(t *testing.T) {
	t.Parallel()
	target := "/jobs?project=" + uuid.Nil.String()
	if got := newHost(t, fiber.Config{}).adminGet(target); got.Code != http.StatusBadRequest || !strings.Contains(got.Body.String(), "nil UUID") {
		t.Errorf("GET %s: got %d %s, want 400 for the nil UUID", target, got.Code, got.Body)
	}
}
