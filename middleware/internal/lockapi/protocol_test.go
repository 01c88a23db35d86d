package lockapi

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// These tests check the lock protocol's rules as a client sees them. They spell out the protocol's numbers instead of
// using the constants, so that changing a constant fails a test.

// operations holds a request for each lock operation.
var operations = map[string]string{
	"acquire":       "POST /locks/a/lease",
	"renew":         "PATCH /locks/a/lease",
	"release":       "DELETE /locks/a/lease",
	"read":          "GET /locks/a",
	"force release": "DELETE /locks/a",
}

// do sends the request for an operation and waits for the response.
func (w *waitingTest) do(operation string, token uuid.UUID) lockResponse {
	var method string
	method, w.path, _ = strings.Cut(operations[operation], " ")
	return <-w.send(requesttest.Pipe(), method, token, "")
}

func TestProtocol_LockStaysHeldDuringMarginAndGrace(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		owner, other := uuid.New(), uuid.New()
		w.ttl = 5
		w.do("acquire", owner)
		expiry := time.Now().Add(5 * time.Second)

		for _, offset := range []time.Duration{-time.Second, 0, 999 * time.Millisecond} {
			time.Sleep(time.Until(expiry.Add(offset)))
			for _, c := range []struct {
				operation string
				token     uuid.UUID
				code      string
			}{
				{operation: "renew", token: owner, code: "lock_ownership_lost"},
				{operation: "acquire", token: owner, code: "lock_ownership_lost"},
				{operation: "acquire", token: other, code: "lock_held"},
			} {
				if got := w.do(c.operation, c.token); got.status != http.StatusConflict || got.body["code"] != c.code {
					t.Errorf("%s %v after the expiry: got %v, want 409 %s", c.operation, offset, got, c.code)
				}
			}
			if got := w.do("read", other); got.body["held"] != true {
				t.Errorf("read %v after the expiry: got %v, want a held lock", offset, got)
			}
		}

		time.Sleep(time.Millisecond)
		if got := w.do("read", other); got.body["held"] != false {
			t.Errorf("read after the grace period: got %v, want a free lock", got)
		}
	})
}

func TestProtocol_EveryOperationGets429UntilTheNextMinute(t *testing.T) {
	hardLimit, err := policy.Parse("policy.yaml", []byte("default: {locks_per_minute: 1}"))
	if err != nil {
		t.Fatal(err)
	}

	for operation := range operations {
		t.Run(operation, func(t *testing.T) {
			testWaiting(t, func(t *testing.T, w *waitingTest) {
				w.locks.Policy = func() *policy.Policy { return hardLimit }
				owner := uuid.New()
				time.Sleep(17 * time.Second) // synctest's clock starts on a minute boundary
				w.do("acquire", owner)

				if got := w.do(operation, owner); got.status != http.StatusTooManyRequests || got.retry != "43" {
					t.Errorf("second request: got %v with Retry-After %q, want 429 with 43", got, got.retry)
				}
				if lines := w.Records.Recent(); len(lines) != 2 || !strings.Contains(string(lines[1]), `"code":"lock_rate_limited"`) {
					t.Errorf("got the audit lines %s, want the acquire and the refusal", lines)
				}

				time.Sleep(43 * time.Second)
				if got := w.do(operation, owner); got.status >= http.StatusBadRequest {
					t.Errorf("request after Retry-After: got %v, want it to succeed", got)
				}
			})
		})
	}
}

func TestProtocol_HolderReportsAJobsSuccessOverTheQuota(t *testing.T) {
	const run = "; started=2000-01-01T00:00:00Z"
	const success, failure = "succeeded; period=60" + run, "failed" + run

	for name, limits := range map[string]string{"no reserve": "locks_per_minute: 2", "a spent reserve": "locks_per_minute: 1, holder_reserve: 1"} {
		parsed, err := policy.Parse("policy.yaml", []byte("default: {"+limits+"}"))
		if err != nil {
			t.Fatal(err)
		}

		testWaiting(t, func(t *testing.T, w *waitingTest) {
			w.locks.Policy = func() *policy.Policy { return parsed }
			owner := uuid.New()
			w.do("acquire", owner)
			w.do("renew", owner)

			for _, step := range []struct {
				operation, job string
				token          uuid.UUID
				want           int
			}{
				{operation: "renew", job: success, token: owner, want: http.StatusTooManyRequests},
				{operation: "release", job: failure, token: owner, want: http.StatusTooManyRequests},
				{operation: "release", job: success, token: uuid.New(), want: http.StatusTooManyRequests},
				{operation: "release", job: success, token: owner, want: http.StatusNoContent},
			} {
				w.job = step.job
				if got := w.do(step.operation, step.token); got.status != step.want {
					t.Errorf("%s: %s with %q, by the holder: %t: got %v, want %d", name, step.operation, step.job, step.token == owner, got, step.want)
				}
			}
		})
	}
}

func TestProtocol_LockTokenIsNeverTheRequestID(t *testing.T) {
	for _, id := range []string{strings.ToLower(requesttest.LockTokenText), strings.ToUpper(requesttest.LockTokenText)} {
		f := newFixture(t, requesttest.Released)
		response, _ := f.SendAs(id, http.MethodDelete, "/locks/a/lease", "")

		got := response.Header.Get(protocol.HeaderRequestID)
		if response.StatusCode != http.StatusNoContent || uuid.Validate(got) != nil || strings.EqualFold(got, id) {
			t.Errorf("release with the token as its id: got %d with the id %q, want 204 with a new id", response.StatusCode, got)
		}
		if log := strings.ToLower(string(bytes.Join(f.Records.Recent(), nil))); strings.Contains(log, strings.ToLower(id)) || !strings.Contains(log, got) {
			t.Errorf("got the audit lines %s, want the id %s and no token", log, got)
		}
	}
}

func TestProtocol_EveryOperationFailsClosed(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) { return store.Decision{}, store.ErrDown })
	for _, request := range operations {
		method, path, _ := strings.Cut(request, " ")
		if response, body := f.Send(method, path, `{"ttl_seconds": 5}`); response.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("%s while the store is down: got %d %v, want 503", request, response.StatusCode, body)
		}
	}
}

func TestProtocol_TTLIsFiveSecondsTo90Days(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		for ttl, isValid := range map[int]bool{4: false, 5: true, 7_776_000: true, 7_776_001: false} {
			w.ttl = ttl
			owner := uuid.New()
			for _, operation := range []string{"acquire", "renew"} {
				if got := w.do(operation, owner); (got.status == http.StatusBadRequest) == isValid {
					t.Errorf("%s with ttl_seconds %d: got %v, want 400 only outside the range", operation, ttl, got)
				}
			}
			w.do("release", owner)
		}
	})
}
