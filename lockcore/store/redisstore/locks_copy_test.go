package redisstore

import (
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestInspect_WorksOnAReadOnlyReplica(t *testing.T) {
	t.Parallel()
	host, port, _ := net.SplitHostPort(redistest.FreeAddr(t))
	server := redistest.Start(t, "--replicaof", host, port)
	s, err := open(Config{URL: server.URL()}, store.Options{Timeout: time.Minute, Released: func(uuid.UUID, string) {}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // nothing was written
	if now, replica, err := s.Inspect(t.Context()); err != nil || !replica || time.Since(now).Abs() > time.Hour {
		t.Errorf("Inspect: got time %v, replica %t and error %v; want the current time, true and no error", now, replica, err)
	}
}
