// Package gatewaytest starts a real gateway for the tests of programs that use locks.
//
//	g := gatewaytest.Start(t)
//	client := locks.New(g.URL, g.Key)
package gatewaytest

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

// Gateway is a running gateway.
type Gateway struct {
	URL      string    // the address for clients, as in LOCKS_URL
	Key      string    // a service-role key, as in LOCKS_KEY
	Project  uuid.UUID // the key's project
	AdminURL string    // the address of the console and the metrics
}

// Start starts a gateway on loopback, with an empty store of its own and a quota of a million lock requests a
// minute. It stops when the test ends, after the cleanups that were registered later. Its warnings go to the
// test's log.
func Start(t testing.TB) *Gateway {
	t.Helper()
	dir := t.TempDir()
	secret := rand.Text() + rand.Text()
	project := uuid.New()
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "test", IssuedAt: time.Now()})
	check(t, err)

	public, admin := listen(t), listen(t)
	g, err := gateway.New(gateway.Config{
		Store:    boltstore.At(filepath.Join(dir, "locks.db")),
		Settings: settings(t, dir, secret),
		AuditLog: io.Discard,
		Logger:   slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	check(t, err)

	// Not t.Context: that ends before the test's cleanups run, and they may still have to release locks.
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- errors.Join(g.Serve(ctx, public, admin), g.Close()) }()
	t.Cleanup(func() {
		stop()
		check(t, <-ended)
	})

	return &Gateway{URL: "http://" + public.Addr().String(), Key: key, Project: project, AdminURL: "http://" + admin.Addr().String()}
}

func settings(t testing.TB, dir, secret string) *configs.Settings {
	t.Helper()
	policy := filepath.Join(dir, "policy.yaml")
	check(t, os.WriteFile(policy, []byte("default: {locks_per_minute: 1000000}\n"), 0o600))

	s, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_POLICY_FILE": policy,
		"GATEWAY_STORE_TIMEOUT": "30s", // the disk of a busy test machine can be slow
	})
	check(t, err)
	return &s
}

func listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = l.Close() }) // Serve has closed it, unless the start failed
	return l
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("gatewaytest: %v", err)
	}
}
