//go:build unix

package assembly_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/stores"
)

// BenchmarkRegistry measures gateway startup, the first call of a sign-up, and a request to a guarded handler with each
// kind of key. Each project has one key. Requests skip the network, and cpu-µs/op leaves out PostgreSQL's work.
func BenchmarkRegistry(b *testing.B) {
	server := pgtest.Start(b, "fsync=on", "shared_buffers=128MB")
	for _, projects := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint("PostgreSQL/", projects), func(b *testing.B) { benchRegistry(b, server.NewDatabase(b).URL(), "store", projects) })
		b.Run(fmt.Sprint("file/", projects), func(b *testing.B) { benchRegistry(b, "bolt://"+b.TempDir()+"/registry.db", "store", projects) })
	}

	// A change waits for its receipt, which is stored with the audit history. The cases above use a local file.
	b.Run("receipts-in-PostgreSQL/10000", func(b *testing.B) {
		url := server.NewDatabase(b).URL()
		benchRegistry(b, url, url, 10_000)
	})
	b.Run("receipts-in-Redis/10000", func(b *testing.B) {
		benchRegistry(b, server.NewDatabase(b).URL(), redistest.Start(b).URL(), 10_000)
	})
}

// liveHeap returns the bytes that are in use after a garbage collection.
func liveHeap() uint64 {
	runtime.GC()
	runtime.GC() // a sync.Pool keeps a closed gateway alive for one collection

	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

func benchRegistry(b *testing.B, url, history string, projects int) {
	manager := uuid.New()
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE": "bolt://" + b.TempDir() + "/locks.db", "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_REGISTRY": url, "GATEWAY_REGISTRY_MANAGERS": manager.String(), "GATEWAY_AUDIT_HISTORY": history,
	})
	must(b, err)
	customer, issuedKey := fillRegistry(b, settings, projects)

	start := func(b *testing.B) *gateway.Gateway {
		g, err := gateway.New(gateway.Config{
			Settings: &settings, Stores: stores.FromSettings, Registry: stores.Registry, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		})
		must(b, err)
		return g
	}
	b.Run("start", func(b *testing.B) {
		measure(b, func() {
			g := start(b)
			send(b, handlerOf(g), "GET", "/orders", issuedKey, "", http.StatusOK)
			must(b, g.Close())
		})
	})

	before := liveHeap()
	g := start(b)
	defer func() { must(b, g.Close()) }()
	handler := handlerOf(g)
	send(b, handler, "GET", "/orders", issuedKey, "", http.StatusOK)                            // waits for the registry to load, in case New didn't
	b.Logf("the gateway keeps %d bytes for each project", (liveHeap()-before)/uint64(projects)) //nolint:gosec // it's positive

	mint := func(project uuid.UUID, permission string) string {
		grant := auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "signed", Permissions: []string{permission}, IssuedAt: time.Now()}
		key, err := auth.Mint([]byte(secret), grant)
		must(b, err)
		return "Bearer " + key
	}

	// Rendering the console's project list should allocate at most 20 MB with 100,000 projects.
	admin := g.Admin()
	for name, query := range map[string]string{"list": "", "list-sorted": "?sort=limited", "list-filtered": "?name=customer-1"} {
		b.Run(name, func(b *testing.B) {
			measure(b, func() {
				page := httptest.NewRecorder()
				admin.ServeHTTP(page, httptest.NewRequestWithContext(b.Context(), "GET", "http://localhost/projects"+query, nil))
				if page.Code != http.StatusOK {
					b.Fatalf("/projects%s: got status %d, want 200", query, page.Code)
				}
			})
		})
	}

	managerKey := mint(manager, manage)
	b.Run("change", func(b *testing.B) {
		measure(b, func() {
			id := uuid.New()
			send(b, handler, "PUT", projectPath(id), managerKey, `{"name": "customer `+id.String()+`"}`, http.StatusCreated)
		})
	})

	const adoptedKey = "6f1c0e52b7a94d38c5e2a0917b3d4f86e09a1c7d"
	send(b, handler, "POST", projectPath(customer)+"/keys", managerKey, adoption(adoptedKey, `"permissions": ["orders"]`), http.StatusCreated)
	keys := []struct{ kind, text string }{{"signed", mint(customer, "orders")}, {"issued", issuedKey}, {"adopted", "Bearer " + adoptedKey}}
	for _, key := range keys {
		b.Run(key.kind, func(b *testing.B) {
			measure(b, func() { send(b, handler, "GET", "/orders", key.text, "", http.StatusOK) })
		})
	}
}

// fillRegistry adds projects with one key each, in one append. It returns the last project and its Authorization value.
func fillRegistry(b *testing.B, settings configs.Settings, projects int) (project uuid.UUID, key string) {
	list := changestest.After(changes.Position{}, 2*projects)
	for i := 0; i < len(list); i += 2 {
		project = list[i].Project
		key = issuedkey.New(issuedkey.ServicePrefix)
		hash := issuedkey.HashOf([]byte(key))

		list[i].State = fmt.Appendf(nil, `{"name":"customer-%d","suspended":false}`, i)
		list[i+1].Project = project
		list[i+1].KeyID = hash.ID()
		list[i+1].State = fmt.Appendf(nil, `{"sha256":"%x","last_four":%q,"role":"service_role","permissions":["orders"]}`, hash[:], key[len(key)-4:])
	}

	opened, err := stores.Registry(settings)
	must(b, err)
	began := time.Now()
	must(b, opened.(changes.Storage).Append(b.Context(), changes.Position{}, list)) //nolint:errcheck // the type is known
	b.Logf("appending %d changes took %v", len(list), time.Since(began))
	must(b, opened.Close())
	return project, "Bearer " + key
}

func handlerOf(g *gateway.Gateway) fasthttp.RequestHandler {
	app := fiber.New()
	app.Use(g.Handler())
	app.Get("/orders", g.Guard(), func(*fiber.Ctx) error { return nil })
	return app.Handler()
}

// benchContext is reused across requests, as in a real server. Otherwise a longer key would cost more allocations.
var benchContext fasthttp.RequestCtx

func send(b *testing.B, handler fasthttp.RequestHandler, method, path, authorization, body string, status int) {
	request := fasthttp.AcquireRequest()
	defer fasthttp.ReleaseRequest(request)
	request.Header.SetMethod(method)
	request.SetRequestURI(path)
	request.Header.SetHost("gateway")
	request.Header.Set("Authorization", authorization)
	request.SetBodyString(body)
	request.Header.SetContentLength(len(body))

	c := &benchContext
	c.Init(request, nil, nil)
	handler(c)
	if c.Response.StatusCode() != status {
		b.Fatalf("%s %s: got %s, want %d", method, path, &c.Response, status)
	}
	c.ResetUserValues()
	c.Response.Reset()
}

// measure benchmarks operation. It also reports the process's CPU time, which is less sensitive to other load.
func measure(b *testing.B, operation func()) {
	b.ReportAllocs()
	before := cpuTime(b)
	for b.Loop() {
		operation()
	}
	b.ReportMetric((cpuTime(b)-before).Seconds()*1e6/float64(b.N), "cpu-µs/op")
}
