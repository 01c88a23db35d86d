package bench

import (
	"io"
	"net/http"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestScale_KeyListStaysBounded(t *testing.T) {
	testkit.Long(t)
	const limit = 10_000
	perGateway := sized(12_000, 50_000)

	fixture.EachKeyStore(t, func(t *testing.T, a *harness.Gateway, stored func() int64) {
		b := harness.Start(t, a.Settings)
		before := fixture.ResourcesOf(t, a)

		var sending sync.WaitGroup
		sending.Go(func() { useNewKeys(t, a, perGateway) })
		sending.Go(func() { useNewKeys(t, b, perGateway) })
		sending.Wait()

		testkit.Eventually(t, "the store is at the limit", func() bool { return stored() == limit })
		fixture.WantResources(t, a, before)
		if listed := len(fixture.KeyRows(t, a)); listed != limit {
			t.Errorf("key list: got %d keys, want %d", listed, limit)
		}

		a.Stop()
		b.Stop()
		if rows := stored(); rows != limit {
			t.Errorf("after shutdown: got %d stored keys, want %d", rows, limit)
		}
	})
}

// useNewKeys sends one request with each of count new keys, spread over ten new projects. They're anon keys, so the
// gateway refuses them without calling the store.
func useNewKeys(t *testing.T, g *harness.Gateway, count int) {
	project := uuid.New()
	for i := range count {
		project[0] = byte(i % 10)
		key := g.Mint(t, auth.Grant{Kind: auth.Anon, Project: project, KeyID: uuid.NewString()})

		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, g.URL+"/locks/job", nil) // the URL is valid
		request.Header.Set(harness.AuthorizationHeader, "Bearer "+key)
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.StatusCode != http.StatusForbidden {
			t.Errorf("lock request with an anon key: got %v (error: %v), want status 403", response, err)
			return
		}
		_, _ = io.Copy(io.Discard, response.Body) // so that the connection is reused
		_ = response.Body.Close()
	}
}
