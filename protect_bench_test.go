package gateway_test

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/skip"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/gatewaytest"
)

// BenchmarkProtect measures an admitted request, without the network. The store counts such requests in advance, so nearly
// all of the time is the middleware's own.
func BenchmarkProtect(b *testing.B) {
	for _, name := range []string{"policy", "guard", "skip"} {
		b.Run(name, func(b *testing.B) {
			policyFile := filepath.Join(b.TempDir(), "policy.yaml")
			must(b, os.WriteFile(policyFile, []byte("default: {requests_per_minute: 1000000000}"), 0o600))
			g := gatewaytest.New(b, gateway.Config{PolicyFile: policyFile, AuditLog: io.Discard})

			app, served := fiber.New(), 0
			if name == "skip" {
				app.Use(skip.New((*fiber.Ctx).Next, never))
			}
			g.Protect(app)
			api := app.Group("/api", (*fiber.Ctx).Next)
			if name == "guard" {
				api.Use(g.Guard())
			}
			api.Get("/orders/:id", func(c *fiber.Ctx) error {
				served++
				return c.SendString("ok")
			})
			app.Handler() // builds Fiber's routing tree

			request := "GET /api/orders/12345 HTTP/1.1\r\nHost: app\r\nAuthorization: Bearer " + g.Key(auth.Grant{}) + "\r\n\r\n"
			before := cpuNanoseconds(b)
			must(b, app.Server().ServeConn(&repeatingConn{request: request, more: b.Loop}))
			b.ReportMetric(float64(cpuNanoseconds(b)-before)/float64(b.N), "cpu-ns/op")
			if served != b.N {
				b.Fatalf("the handler got %d requests, want %d", served, b.N)
			}
		})
	}
}

func cpuNanoseconds(b *testing.B) int64 {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}

// repeatingConn is a connection whose client repeats one request for as long as more returns true.
type repeatingConn struct {
	net.Conn

	request string
	more    func() bool
}

func (c *repeatingConn) Read(p []byte) (int, error) {
	if !c.more() {
		return 0, io.EOF
	}
	return copy(p, c.request), nil
}

func (*repeatingConn) Write(p []byte) (int, error) { return len(p), nil }
func (*repeatingConn) Close() error                { return nil }
func (*repeatingConn) LocalAddr() net.Addr         { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
func (c *repeatingConn) RemoteAddr() net.Addr      { return c.LocalAddr() }
