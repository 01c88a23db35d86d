package lockapi

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit/bolttest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// sendWithGateways sends a request for the lock "a" from a client with the given X-Volcano-Gateways header.
func (f *fixture) sendWithGateways(method, count string) (status int) {
	status, _, _ = f.Response(method, "/locks/a/lease", `{"ttl_seconds":30}`, "X-Volcano-Gateways: "+count, protocol.HeaderLockToken+": "+uuid.NewString())
	return status
}

func TestGateways_LocalStoreRefusesAClientWithAList(t *testing.T) {
	s, err := bolttest.Open(filepath.Join(t.TempDir(), "locks.db"), func(uuid.UUID, string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // a temporary store

	f := newFixtureOn(t, s, NewQueues(0))
	for _, count := range []string{"2", "10", "many"} {
		if got := f.sendWithGateways(http.MethodPost, count); got != http.StatusBadRequest {
			t.Errorf("acquire with %s gateways: got status %d, want 400", count, got)
		}
	}

	// This has another lock token, so it also shows that the refused requests didn't take the lock.
	if got := f.sendWithGateways(http.MethodPost, "1"); got != http.StatusCreated {
		t.Errorf("acquire with one gateway: got status %d, want 201", got)
	}
}

func TestGateways_OtherStoresServeAClientWithAList(t *testing.T) {
	if got := newFixture(t, requesttest.Released).sendWithGateways(http.MethodDelete, "2"); got != http.StatusNoContent {
		t.Errorf("release with two gateways on a custom store: got status %d, want 204", got)
	}
}

// The client has moved on to another gateway while this one was frozen, and may have released the lock there since.
func TestGateways_AbandonedAcquireDoesNotTakeTheLock(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
	conn.Socket.Closed.Store(true)

	const body = `{"ttl_seconds":30}`
	var c fasthttp.RequestCtx
	c.Init2(conn, nil, false)
	c.Request.Header.SetMethod(http.MethodPost)
	c.Request.Header.SetRequestURI("/locks/a/lease")
	c.Request.Header.Set("Authorization", "Bearer "+f.Key)
	c.Request.Header.Set(protocol.HeaderLockToken, uuid.NewString())
	c.Request.Header.Set("X-Volcano-Gateways", "2")
	c.Request.SetBodyStream(strings.NewReader(body), len(body))
	f.App.Handler() // builds the routing tree
	f.App.Server().Handler(&c)

	if got := f.store.Commands; c.Response.StatusCode() != http.StatusConflict || len(got) != 1 || got[0].Op != lockcore.NoOp {
		t.Errorf("acquire on a closed connection: got status %d and the commands %+v, want 409 and only a count", c.Response.StatusCode(), got)
	}
}
