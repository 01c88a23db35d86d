package customers_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/stores"
)

// BenchmarkCalls times each call, in memory and over HTTP. Every customer has a plan, a key and one billed request. A
// call about one customer should take at most 1.5 times as long in the larger registry, and a bill should grow linearly.
func BenchmarkCalls(b *testing.B) {
	for _, size := range []int{100, 100_000} {
		b.Run(fmt.Sprint("PostgreSQL/", size), func(b *testing.B) {
			url := pgtest.Start(b, "fsync=on", "shared_buffers=128MB").URL()
			benchCalls(b, url, url, size)
		})
		b.Run(fmt.Sprint("files/", size), func(b *testing.B) {
			dir := b.TempDir()
			benchCalls(b, "bolt://"+dir+"/locks.db", "bolt://"+dir+"/registry.db", size)
		})
	}
}

func benchCalls(b *testing.B, store, registry string, size int) {
	all := register(b, registry, size)
	config := withManagers("GATEWAY_STORE="+store, "GATEWAY_REGISTRY="+registry, "GATEWAY_SHUTDOWN_TIMEOUT=5m")
	config.Stores = stores.FromSettings
	config.Registry = stores.Registry
	config.AuditLog = io.Discard
	config.Logger = slog.New(slog.DiscardHandler)

	// Closing the first gateway stores all its records, so that this work doesn't run during the timed calls.
	first := newShop(b, shopPolicy, config)
	orderOnceEach(b, first, all)
	must(b, first.Close())

	s := newShop(b, shopPolicy, config)
	warmUp := &subject{Client: s.Customers(), customer: all[0], ctx: b.Context(), size: size}
	must(b, warmUp.readBill()) // also lets the gateway finish loading the customers' usage
	must(b, firstError(warmUp.Changes(b.Context(), warmUp.id)))

	overHTTP := s.clientAt(s.serve(), "registry.manage", "registry.reports")
	for _, call := range timedCalls {
		b.Run(call.name+"/memory", func(b *testing.B) { call.measure(b, s.Customers(), all) })
		b.Run(call.name+"/HTTP", func(b *testing.B) { call.measure(b, overHTTP, all) })
	}
}

type customer struct {
	id                          uuid.UUID
	name, key, keyID, requestID string
}

// register fills a registry directly, which is much faster than signing the customers up.
func register(b *testing.B, url string, size int) (all []customer) {
	list := changestest.After(changes.Position{}, 2*size)
	for i := 0; i < len(list); i += 2 {
		c := customer{id: list[i].Project, name: fmt.Sprint("customer-", i), key: issuedkey.New(issuedkey.ServicePrefix), requestID: uuid.NewString()}
		hash := issuedkey.HashOf([]byte(c.key))
		c.keyID = hash.ID()
		all = append(all, c)

		list[i].State = fmt.Appendf(nil, `{"name":%q,"plan":"pro","suspended":false}`, c.name)
		list[i+1].Project = c.id
		list[i+1].KeyID = c.keyID
		list[i+1].State = fmt.Appendf(nil, `{"sha256":"%x","last_four":%q,"role":"service_role"}`, hash[:], c.key[len(c.key)-4:])
	}

	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": rand.Text() + rand.Text(), "GATEWAY_REGISTRY": url})
	must(b, err)
	opened, err := stores.Registry(settings)
	must(b, err)
	var last changes.Position
	for some := range slices.Chunk(list, 10_000) { // a local file is slow with a larger transaction
		must(b, opened.(changes.Storage).Append(b.Context(), last, some)) //nolint:errcheck // the type is known
		last = some[len(some)-1].Position
	}
	must(b, opened.Close())
	return all
}

// orderOnceEach sends a request for each customer. It waits for the usage to be stored now and then, because a gateway
// buffers only so much.
func orderOnceEach(b *testing.B, s *shop, all []customer) {
	handle := s.app.Handler()
	for i, c := range all {
		var request fasthttp.Request
		request.SetRequestURI("/orders")
		request.Header.SetHost("shop")
		request.Header.Set("Authorization", "Bearer "+c.key)
		request.Header.Set("X-Volcano-Request-Id", c.requestID)

		var ctx fasthttp.RequestCtx
		ctx.Init(&request, nil, nil)
		if handle(&ctx); ctx.Response.StatusCode() != http.StatusOK {
			b.Fatalf("GET /orders: got %s, want status 200", &ctx.Response)
		}

		if i%5000 == 0 {
			testkit.Eventually(b, "the usage is stored", func() bool { // a report first writes the gateway's usage
				report := httptest.NewRecorder()
				s.Admin().ServeHTTP(report, httptest.NewRequestWithContext(b.Context(), http.MethodGet, "http://localhost/usage?project="+c.id.String(), nil))
				return report.Code == http.StatusOK && strings.Contains(report.Body.String(), c.id.String())
			})
		}
	}
}

// subject is what a timed call works on.
type subject struct {
	*customers.Client
	customer

	ctx  context.Context
	size int // number of registered customers
}

// timedCall is a call, and the untimed steps that keep the registry at its size.
type timedCall struct {
	name               string
	before, run, after func(*subject) error
}

func (call timedCall) measure(b *testing.B, c *customers.Client, all []customer) {
	untimed := func(step func(*subject) error, s *subject) {
		if step != nil {
			b.StopTimer()
			must(b, step(s))
			b.StartTimer()
		}
	}

	b.ReportAllocs()
	var cpuTime time.Duration
	const stride = 7919 // a prime, so that the calls are spread over all customers
	for i := 0; b.Loop(); i++ {
		s := &subject{Client: c, customer: all[i*stride%len(all)], ctx: b.Context(), size: len(all)}
		untimed(call.before, s)
		before := cpuTimeSoFar(b)
		must(b, call.run(s))
		cpuTime += cpuTimeSoFar(b) - before
		untimed(call.after, s)
	}
	b.ReportMetric(cpuTime.Seconds()*1e6/float64(b.N), "cpu-µs/op") // leaves out PostgreSQL's work
}

func cpuTimeSoFar(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

var timedCalls = []timedCall{
	{name: "Get", run: func(s *subject) error { return errorOf(s.Get(s.ctx, s.id)) }},
	{name: "Find", run: func(s *subject) error { return errorOf(s.Find(s.ctx, s.name)) }},
	{name: "Keys", run: func(s *subject) error { return errorOf(s.Keys(s.ctx, s.id)) }},
	{name: "Quota", run: func(s *subject) error { return errorOf(s.Quota(s.ctx, s.id)) }},
	{name: "Usage", run: func(s *subject) error { return errorOf(s.Usage(s.ctx, s.id, customers.UsageQuery{})) }},
	{name: "UsageOfKey", run: func(s *subject) error { return errorOf(s.Usage(s.ctx, s.id, customers.UsageQuery{Key: s.keyID})) }},
	{name: "Requests", run: func(s *subject) error { return errorOf(s.Requests(s.ctx, s.id, s.requestID)) }},
	{name: "Changes", run: func(s *subject) error { return firstError(s.Changes(s.ctx, s.id)) }},
	{name: "Bill", run: (*subject).readBill},

	{name: "Add", run: (*subject).add, after: (*subject).remove},
	{name: "Update", run: (*subject).update},
	{name: "Remove", before: (*subject).add, run: (*subject).remove},
	{name: "IssueKey", run: (*subject).issue, after: (*subject).revoke},
	{name: "AdoptKey", run: (*subject).adopt, after: (*subject).revoke},
	{name: "UpdateKey", run: (*subject).updateKey},
	{name: "ExpireKey", before: (*subject).issue, run: (*subject).expire},
	{name: "RevokeKey", before: (*subject).issue, run: (*subject).revoke},
	{name: "RevokeSignedKey", run: func(s *subject) error { return errorOf(s.RevokeSignedKey(s.ctx, s.id, rand.Text())) }},
}

func (s *subject) readBill() error {
	bill, err := s.BillSoFar(s.ctx)
	var credits int64
	for _, line := range bill.Lines {
		credits += line.Credits
	}

	if err == nil && credits != 2*int64(s.size) {
		return fmt.Errorf("the bill has %d credits, want %d", credits, 2*s.size)
	}
	return err
}

func (s *subject) add() error {
	s.id = uuid.New()
	return errorOf(s.Add(s.ctx, s.id, customers.Name(rand.Text()), customers.Plan("free")))
}

func (s *subject) update() error {
	return errorOf(s.Update(s.ctx, s.id, customers.Limit("credits_per_day", time.Now().UnixMicro()%1e9+1)))
}

func (s *subject) remove() error { return errorOf(s.Remove(s.ctx, s.id)) }

func (s *subject) issue() error {
	key, err := s.IssueKey(s.ctx, s.id, customers.KeyOptions{})
	s.keyID = key.ID
	return err
}

func (s *subject) adopt() error {
	key, err := s.AdoptKey(s.ctx, s.id, customers.Adoption{SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(rand.Text())))})
	s.keyID = key.ID
	return err
}

func (s *subject) updateKey() error {
	return errorOf(s.UpdateKey(s.ctx, s.id, s.keyID, customers.Limit("credits_per_day", time.Now().UnixMicro()%1e9+1)))
}

func (s *subject) expire() error { return errorOf(s.ExpireKey(s.ctx, s.id, s.keyID, time.Now())) }

func (s *subject) revoke() error { return errorOf(s.RevokeKey(s.ctx, s.id, s.keyID)) }
