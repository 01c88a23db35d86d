package servecmd_test

import (
	"bytes"
	"io"
	"net"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/servecmd"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/storebench"
)

// BenchmarkHTTP compares the gateway on each store with a Fiber handler that responds immediately.
// Client and server share the machine, so only compare results from the same run.
func BenchmarkHTTP(b *testing.B) {
	b.Run("bare Fiber handler", func(b *testing.B) {
		app := fiber.New(fiber.Config{DisableStartupMessage: true})
		app.Post("/locks/:key/lease", func(c *fiber.Ctx) error {
			return c.Status(fiber.StatusCreated).JSON(fiber.Map{"key": c.Params("key")})
		})
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		testkit.ServeApp(b, app, l)
		load(b, l.Addr().String(), "none")
	})
	b.Run("gateway on bolt", func(b *testing.B) {
		benchGateway(b, "bolt://"+filepath.Join(b.TempDir(), "locks.db"))
	})
	b.Run("gateway on Redis", func(b *testing.B) {
		benchGateway(b, redistest.Start(b, "--appendonly", "no").URL())
	})
}

func benchGateway(b *testing.B, storeURL string) {
	secret := bytes.Repeat([]byte("b"), auth.MinSecretBytes)
	policy := clitest.WritePolicy(b, "default: {locks_per_minute: "+strconv.Itoa(storebench.Limit)+"}\n")
	settings, err := configs.Load(map[string]string{
		"GATEWAY_ADDR": "127.0.0.1:0", "GATEWAY_ADMIN_ADDR": "127.0.0.1:0", "GATEWAY_STORE": storeURL,
		"GATEWAY_JWT_SECRET": string(secret), "GATEWAY_POLICY_FILE": policy,
	})
	if err != nil {
		b.Fatal(err)
	}
	ready := make(chan servecmd.Server, 1)
	var running sync.WaitGroup
	b.Cleanup(func() { testkit.Wait(b, running.Wait, "the gateway to shut down") })
	ctx := b.Context()
	running.Go(func() {
		defer close(ready)
		if err := servecmd.Run(ctx, cli.Env{Stdout: io.Discard}, settings, func(g servecmd.Server) { ready <- g }); err != nil {
			b.Error(err)
		}
	})
	g, started := <-ready
	if !started {
		return
	}
	key, err := auth.Mint(secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	if err != nil {
		b.Fatal(err)
	}
	load(b, g.PublicListener.Addr().String(), key)
}

// load has 64 clients repeatedly acquire the same 10,000 locks.
func load(b *testing.B, addr, key string) {
	client := &fasthttp.HostClient{Addr: addr, MaxConns: storebench.Concurrency}
	body := []byte(`{"ttl_seconds": 60}`)
	var next atomic.Int64
	storebench.Callers(b, func() error {
		request, response := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
		defer fasthttp.ReleaseRequest(request)
		defer fasthttp.ReleaseResponse(response)
		request.Header.SetMethod(fasthttp.MethodPost)
		request.SetRequestURI("http://" + addr + "/locks/" + strconv.FormatInt(next.Add(1)%10_000, 10) + "/lease")
		request.Header.Set("Authorization", "Bearer "+key)
		request.Header.Set("X-Volcano-Lock-Token", locktest.Me.String())
		request.SetBody(body)
		if err := client.Do(request, response); err != nil {
			return err
		}
		if response.StatusCode() != fasthttp.StatusCreated {
			b.Errorf("acquire: got status %d, want 201: %s", response.StatusCode(), response.Body())
		}
		return nil
	})
}
