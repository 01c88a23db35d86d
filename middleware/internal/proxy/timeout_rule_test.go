package proxy

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/transport/upstream"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

func TestRouteTimeout_CountsAsInstanceFailureUnlessShort(t *testing.T) {
	for name, c := range map[string]struct{ routes, want string }{
		"shorter than the setting":    {"/a: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH}", upstream.Up},
		"shorter than that of /":      {"/: {upstream: BOTH, timeout: 25s}, /a: {upstream: BOTH, timeout: 20s}", upstream.Up},
		"as long as that of /":        {"/: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH, timeout: 2m}", upstream.Failing},
		"the longest at its upstream": {"/a: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH, auth: deny}", upstream.Failing},
	} {
		for fault, accepts := range map[string]bool{"no response": true, "no connection": false} {
			test := func(t *testing.T) {
				p := newProxyWithRoutes(t, strings.ReplaceAll(c.routes, "BOTH", `["http://127.0.0.1:1", "http://127.0.0.1:2"]`))
				for range 6 { // requests alternate between the instances, and three failures are enough
					timeOutAt(p, "127.0.0.1:1", accepts)
				}

				if got := p.Instances()[0].State; got != c.want {
					t.Errorf("after three timeouts, the instance is %s, want %s", got, c.want)
				}
			}
			t.Run(name+", "+fault, func(t *testing.T) { synctest.Test(t, test) })
		}
	}
}

func newProxyWithRoutes(t *testing.T, routes string) *Proxy {
	t.Helper()
	parsed, err := policy.Parse("test", []byte("routes: {"+routes+"}"))
	if err != nil {
		t.Fatal(err)
	}

	admission := &admission.Admission{Policy: func() *policy.Policy { return parsed }}
	p := New(configs.Settings{UpstreamTimeout: 30 * time.Second}, admission, nil)
	t.Cleanup(func() { _ = p.Close() }) // never fails
	return p
}

// timeOutAt simulates a request for /a that times out if it goes to the hanging instance. The accepts argument controls
// whether that instance still accepts connections.
func timeOutAt(p *Proxy, hanging string, accepts bool) {
	routes := p.routes()
	r := &routes.all[routes.table.Covering("/a").Index]
	x := &exchange{proxy: p, route: r, timeout: r.timeout, record: &request.Record{}}

	r.service.pool.Dial = func(ctx context.Context, _, address string) (net.Conn, error) {
		if address == hanging && !accepts {
			x.lifetime.Cancel(errResponseTimeout, "")
			return nil, ctx.Err()
		}
		conn, _ := net.Pipe()
		return conn, nil
	}
	if x.connect(true) != nil {
		return
	}

	if x.conn.Host() == hanging {
		x.recordOutcome(errResponseTimeout)
	}
	r.service.pool.Release(x.conn, false)
}
