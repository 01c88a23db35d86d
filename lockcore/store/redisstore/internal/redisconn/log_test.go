package redisconn

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestOpen_ReconnectsWhileStderrIsBlocked(t *testing.T) {
	t.Parallel()
	testkit.LinuxOnly(t, "it fills a pipe until a write times out")
	if testkit.IsRerun() {
		checkReconnects(t)
		return
	}

	unread, stderr, err := os.Pipe()
	must(t, err)
	t.Cleanup(func() { _, _ = unread.Close(), stderr.Close() })
	must(t, stderr.SetWriteDeadline(time.Now().Add(time.Second)))
	if n, _ := stderr.Write(make([]byte, 8<<20)); n == 0 {
		t.Fatal("couldn't fill the pipe")
	}

	var out strings.Builder
	child := testkit.Rerun(t)
	child.Stdout = &out
	child.Stderr = stderr
	if err := child.Run(); err != nil {
		t.Errorf("with a full pipe as stderr: %v\n%s", err, &out)
	}
}

func checkReconnects(t *testing.T) {
	const poolSize = 2
	proxy := redistest.StartProxy(t, redistest.Start(t).Addr)
	client, err := Open(Config{URL: proxy.URL(), Timeout: timeout, PoolSize: poolSize})
	must(t, err)
	defer client.Close() //nolint:errcheck // nothing to lose

	responds := func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		return client.Ping(ctx).Err() == nil
	}

	proxy.Stop()
	for range poolSize {
		if responds() {
			t.Fatal("PING succeeded during the outage")
		}
	}

	proxy.Resume(t)
	testkit.Eventually(t, "PING succeeds after the outage", responds)
}
