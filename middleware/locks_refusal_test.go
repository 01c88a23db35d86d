package middleware

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestRefusal_TellsTheStoreWhoAsksAndTheClientWhatToDo(t *testing.T) {
	const remedy = "Turn on persistence."
	f := newFixture(t, func() (store.Decision, error) {
		return store.Decision{}, fmt.Errorf("at a private address: %w", store.Refusal(remedy))
	})

	for i, forwardedFor := range []string{"", "198.51.100.1"} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/locks/a/lease", strings.NewReader(`{"ttl_seconds":30}`))
		request.Header.Set("Authorization", "Bearer "+f.key)
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set(protocol.HeaderLockToken, uuid.NewString())
		request.Header.Set(protocol.HeaderRequestID, uuid.NewString())
		request.Header.Set("X-Forwarded-For", forwardedFor)
		response, err := f.app.Test(request, -1)
		if err != nil {
			t.Fatal(err)
		}

		var got Problem
		err = errors.Join(json.NewDecoder(response.Body).Decode(&got), response.Body.Close())
		if err != nil || response.StatusCode != http.StatusServiceUnavailable || got.Text != remedy || got.Outcome != "not_applied" {
			t.Fatalf("refused acquire: got status %d, %+v and error %v, want 503, not_applied and %q", response.StatusCode, got, err, remedy)
		}
		if got, want := f.store.commands[i].Remote, forwardedFor != ""; got != want {
			t.Errorf("acquire with X-Forwarded-For %q: Remote is %v, want %v", forwardedFor, got, want)
		}
	}
}
