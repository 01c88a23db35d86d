package assembly_test

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// lateStore returns a decision only after the store is closed, like a store whose last write is slow.
type lateStore struct {
	store.Store
	onDecision func()
	closed     chan struct{}
}

func (s *lateStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	d, err := s.Store.Decide(ctx, charge, command)
	s.onDecision()
	<-s.closed
	time.Sleep(20 * time.Millisecond)
	return d, err
}

func (s *lateStore) Close() error {
	defer close(s.closed)
	return s.Store.Close()
}

func TestShutdown_AuditsAGrantThatOutlastsTheTimeout(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	openLate := func(o store.Options) (store.Store, error) {
		s, err := newStore(t)(o)
		return &lateStore{Store: s, onDecision: stop, closed: make(chan struct{})}, err
	}

	path := filepath.Join(t.TempDir(), "audit.jsonl")
	settings := loadSettings(t, map[string]string{"GATEWAY_AUDIT_LOG": path, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_TIMEOUT": "100ms"})
	g := open(t, gateway.Config{Store: openLate, Settings: settings, Logger: slog.New(slog.DiscardHandler)})
	public, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	admin, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)

	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", public.Addr().String())
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	client := &host{t: t, key: key}
	must(t, client.request("POST /locks/late/lease", ttl).Write(conn))

	must(t, g.Serve(ctx, public, admin))
	must(t, g.Close())

	lines, err := os.ReadFile(path)
	must(t, err)
	if !strings.Contains(string(lines), `"status":201`) {
		t.Errorf("after Close, the audit log has %q, want an event for the grant", lines)
	}
}
