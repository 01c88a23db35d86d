package redisstore

import (
	"runtime"
	"strconv"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
)

// This test isn't parallel because it counts the process's goroutines.
func TestOutage_ThousandCallsLeakNothing(t *testing.T) {
	server := redistest.Start(t)
	s := &faultFixture{T: t, server: server, client: server.Client(t)}
	c := newCaller(t, openWithStoppedClock(t, server.URL(), Single, shortTimeout))
	thousandCalls := func() (decided int64) {
		before := c.decided.Load()
		var all sync.WaitGroup
		for range 1000 {
			all.Go(func() { _, _ = c.call(lockcore.Acquire, "key") }) // c.call records the outcome
		}
		all.Wait()
		return c.decided.Load() - before
	}
	allSucceed := func() bool { return thousandCalls() == 1000 }
	testkit.Eventually(t, "a thousand calls succeed", allSucceed)
	goroutines := runtime.NumGoroutine()

	for _, outage := range []struct {
		name       string
		begin, end func()
	}{
		{"killed", s.kill, s.restart},
		{"frozen", s.freeze, s.unfreeze},
	} {
		outage.begin()
		if got := thousandCalls(); got != 0 {
			t.Errorf("with Redis %s: %d calls succeeded, want none", outage.name, got)
		}
		outage.end()
		testkit.Eventually(t, "a thousand calls succeed after the outage", allSucceed)
		testkit.Eventually(t, "the goroutines end", func() bool { return runtime.NumGoroutine() <= goroutines })
		s.waitForConnections(poolSize)
	}
	c.applied(s.client)
	must(t, c.s.Close())
	s.waitForConnections(0)
}

// waitForConnections waits until the store has no more than limit connections.
func (s *faultFixture) waitForConnections(limit int) {
	s.Helper()
	testkit.Eventually(s, "the connections are closed", func() bool {
		clients, err := s.client.InfoMap(s.Context(), "clients").Result()
		must(s, err)
		connected, err := strconv.Atoi(clients["Clients"]["connected_clients"])
		must(s, err)
		return connected-1 <= limit // not counting the test's own connection
	})
}
