package admission_test

import (
	"bufio"
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/embedded"
	"github.com/project-locks/gateway/middleware/internal/lockapi"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

const shortLease = 100 * time.Millisecond

// shortLeaseStore reports that every lease has only shortLease left.
type shortLeaseStore struct{ store.Store }

func (s shortLeaseStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	d, err := s.Store.Decide(ctx, charge, command)
	d.Lease.ExpiresAt = d.At.Add(shortLease)
	return d, err
}

func TestGuard_ReadsTheLeaseAgainAfterALateReply(t *testing.T) {
	for _, c := range []struct {
		name        string
		lateReplies int
		laterToken  int64 // the lock's fencing token after the first reply
		wantStatus  int
		wantCalls   int
	}{
		{name: "reply in time", laterToken: 1, wantStatus: http.StatusOK, wantCalls: 1},
		{name: "renewed", lateReplies: 1, laterToken: 1, wantStatus: http.StatusOK, wantCalls: 2},
		{name: "taken over", lateReplies: 1, laterToken: 2, wantStatus: http.StatusPreconditionFailed, wantCalls: 2},
		{name: "two late replies", lateReplies: 2, laterToken: 1, wantStatus: http.StatusServiceUnavailable, wantCalls: 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			admission.InBubble(t, "routes: {/a: {auth: required}}", func(t *testing.T, g *admission.LimitedGateway) {
				calls := 0
				g.Admission.Store = shortLeaseStore{g.Counts}
				g.Counts.OnCall = func() {
					calls++
					if calls > 1 {
						g.Counts.FencingToken = c.laterToken
					}
					if calls <= c.lateReplies {
						time.Sleep(2 * shortLease)
					}
				}

				req := requesttest.RequestFrom("192.0.2.1", nil)
				head := "PUT /a HTTP/1.1\r\nHost: x\r\n" + protocol.HeaderFence + ": job=1\r\nAuthorization: Bearer " + g.Keys["service"] + "\r\n\r\n"
				if err := req.Request.Header.Read(bufio.NewReader(strings.NewReader(head))); err != nil {
					t.Fatal(err)
				}

				app := fiber.New()
				handlers := embedded.New(server.Observer{}, lockapi.Locks{Admission: g.Admission}, configs.Settings{})
				app.Use(handlers.Handler(), handlers.GuardFor(nil, func(*fiber.Ctx, *request.Record) {}))
				app.Put("/a", func(*fiber.Ctx) error { return nil })
				app.Handler()(req)

				status := req.Response.StatusCode()
				if status != c.wantStatus || calls != c.wantCalls {
					t.Errorf("got status %d after %d store calls, want %d after %d", status, calls, c.wantStatus, c.wantCalls)
				}
			})
		})
	}
}
