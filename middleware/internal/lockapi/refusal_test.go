package lockapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestRefusal_TellsTheStoreWhoAsksAndTheClientWhatToDo(t *testing.T) {
	const remedy = "Turn on persistence."
	f := newFixture(t, func() (store.Decision, error) {
		return store.Decision{}, fmt.Errorf("at a private address: %w", store.Refusal(remedy))
	})

	for i, forwardedFor := range []string{"", "198.51.100.1"} {
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/locks/a/lease", strings.NewReader(`{"ttl_seconds":30}`))
		req.Header.Set("Authorization", "Bearer "+f.Key)
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set(protocol.HeaderLockToken, uuid.NewString())
		req.Header.Set(protocol.HeaderRequestID, uuid.NewString())
		req.Header.Set("X-Forwarded-For", forwardedFor)
		response, err := f.App.Test(req, -1)
		if err != nil {
			t.Fatal(err)
		}

		var got request.ErrorResponse
		err = errors.Join(json.NewDecoder(response.Body).Decode(&got), response.Body.Close())
		if err != nil || response.StatusCode != http.StatusServiceUnavailable || got.Text != remedy || got.Outcome != "not_applied" {
			t.Fatalf("refused acquire: got status %d, %+v and error %v, want 503, not_applied and %q", response.StatusCode, got, err, remedy)
		}
		if got, want := f.store.Commands[i].Remote, forwardedFor != ""; got != want {
			t.Errorf("acquire with X-Forwarded-For %q: Remote is %v, want %v", forwardedFor, got, want)
		}
	}
}

// Like a forwarded request, an invalid lock request has no command for the store. It must still be counted in the lock
// store, because the lock quota has a single counter.
func TestRateLimitStore_DoesNotCountInvalidLockRequests(t *testing.T) {
	admit := func() (store.Decision, error) { return store.Decision{At: time.Now()}, nil }
	f := newFixture(t, admit)
	rateLimits := &requesttest.Stub{Reply: admit}
	f.locks.RateLimitStore = rateLimits

	response, _ := f.Send(http.MethodPost, "/locks/a/lease", `{"ttl_seconds":0}`)
	if response.StatusCode != http.StatusBadRequest || len(f.store.Commands) != 1 || len(rateLimits.Commands) != 0 {
		t.Errorf("an invalid acquire got %d after %d calls to the store and %d to the rate limit store; want 400, 1 and 0",
			response.StatusCode, len(f.store.Commands), len(rateLimits.Commands))
	}
}
