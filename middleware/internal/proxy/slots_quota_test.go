package proxy_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func TestSlots_AreNotHeldWhileTheStoreSettlesAQuota(t *testing.T) {
	t.Parallel()
	meter := usage.Start(usage.Config{Storage: usage.InMemory(), Allowed: func(uuid.UUID) usage.Allowance { return usage.Allowance{} }})
	t.Cleanup(func() { meter.Close(context.Background()) })

	upstream, _ := startRecorder(t)
	g := startGateway(t, upstream, withCapacityOfOne)
	g.proxy.KeepTotals(meter)

	settling := make(chan struct{})
	stall, resume := context.WithCancel(t.Context())
	defer resume()
	g.store.decide = func() (store.Decision, error) {
		if isSettlement := len(g.store.commands) == 2; isSettlement {
			close(settling)
			<-stall.Done()
		}
		one := ratelimit.NewCounts(1)
		return store.Decision{At: time.Now(), Quota: ratelimit.Result{Admitted: true, Taken: one, Reserved: one}}, nil
	}
	g.setPolicy("default: {requests_per_day: 20}")

	customer := g.connect()
	customer.write(requestText("GET /", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "k"})))
	select {
	case <-settling:
	case <-time.After(testTimeout):
		t.Fatal("a request with a small quota was never settled")
	}

	g.get("/").want(t, "a request without a quota, while the store stalls", "ok")
	resume()
	customer.read(http.MethodGet).want(t, "the settled request", "ok")
}
