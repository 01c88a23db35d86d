package pgstore

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// This test replaces the default resolver, so it can't run in parallel.
func TestTimeout_NamesDNSIfItIsSilent(t *testing.T) {
	var isSilent atomic.Bool
	original := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver = original })
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		if isSilent.Load() {
			<-t.Context().Done()
		}
		return nil, net.ErrClosed
	}}

	g := startWith(t, Config{URL: "postgres://gateway@db.test/locks"}, 100*time.Millisecond)
	isSilent.Store(true) // not earlier, or opening the store would take ten seconds

	var err error
	namesOnlyDNS := func() bool {
		_, err = g.decide(uuid.New(), acquire("key", me))
		return strings.Contains(fmt.Sprint(err), "DNS lookup") && !strings.Contains(fmt.Sprint(err), "locked table")
	}
	if !testkit.Await(true, namesOnlyDNS) { // on a busy machine, a call can time out before the lookup starts
		t.Errorf("acquire while DNS is silent: got error %v, want one that blames DNS", err)
	}
}
