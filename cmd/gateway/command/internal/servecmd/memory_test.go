package servecmd

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

func TestServe_FitsTheMemoryLimit(t *testing.T) {
	const limit, ninetyPercent = 250 << 20, 225 << 20
	limited := memlimit.Limit(limit)
	failing := func(err error) memlimit.Provider { return func() (uint64, error) { return 0, err } }

	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	pair := certtest.Valid(t)

	clientconn.SetMemory(nil) // an earlier test may have run in a container
	usualConnections, usualGoLimit, usualLogger := clientconn.PublicLimit(), debug.SetMemoryLimit(-1), slog.Default()

	type environ = map[string]string
	for name, c := range map[string]struct {
		cgroup      memlimit.Provider
		environ     environ
		connections int
		goLimit     int64
	}{
		"locks alone":       {limited, environ{"GATEWAY_POLICY_FILE": file("projects: {}")}, 4000, ninetyPercent},
		"an API":            {limited, environ{"GATEWAY_UPSTREAM": "http://127.0.0.1:1"}, 2000, ninetyPercent},
		"a route's API":     {limited, environ{"GATEWAY_POLICY_FILE": file(`routes: {/a: {upstream: "http://127.0.0.1:1"}}`)}, 2000, ninetyPercent},
		"TLS":               {limited, environ{"GATEWAY_TLS_CERT": file(pair.Cert), "GATEWAY_TLS_KEY": file(pair.Key)}, 2000, ninetyPercent},
		"HTTP/2":            {limited, environ{"GATEWAY_HTTP2": "true"}, 1333, ninetyPercent},
		"GOMEMLIMIT is set": {limited, environ{"GOMEMLIMIT": "1GiB"}, 4000, usualGoLimit},
		"no limit":          {failing(memlimit.ErrNoLimit), nil, usualConnections, usualGoLimit},
		"hidden cgroups":    {failing(errors.New("no cgroup2 mount found")), nil, usualConnections, usualGoLimit},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", c.environ["GOMEMLIMIT"])
			memoryLimit = c.cgroup
			t.Cleanup(func() {
				memoryLimit = memlimit.FromCgroup
				clientconn.SetMemory(nil)
				debug.SetMemoryLimit(usualGoLimit)
				slog.SetDefault(usualLogger)
			})

			env := cli.Env{Stdout: io.Discard, Stderr: io.Discard, Environ: environ{
				"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": "bolt://" + filepath.Join(t.TempDir(), "locks.db"),
				"GATEWAY_ADDR": "127.0.0.1:0", "GATEWAY_ADMIN_ADDR": "127.0.0.1:0",
			}}
			maps.Copy(env.Environ, c.environ)
			ctx, stop := context.WithCancel(t.Context())
			stop()
			if err := serve(ctx, env, nil); err != nil {
				t.Fatal(err)
			}

			if got, want := clientconn.PublicLimit(), min(c.connections, usualConnections); got != want {
				t.Errorf("got a limit of %d connections, want %d", got, want)
			}
			if got := debug.SetMemoryLimit(-1); got != c.goLimit {
				t.Errorf("got GOMEMLIMIT %d, want %d", got, c.goLimit)
			}
		})
	}
}
