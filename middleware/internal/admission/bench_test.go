package admission

import (
	"bufio"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

// openStore admits every request immediately, as if it had been counted in advance in a block.
type openStore struct {
	store.Store
	now time.Time
}

func (s openStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	return store.Decision{At: s.now, Quota: ratelimit.NewResult(true, charge.Limit, 4711, s.now)}, nil
}

// BenchmarkAdmit measures what the limits add to a forwarded request, without the store and the sockets.
func BenchmarkAdmit(b *testing.B) {
	const minute = "requests_per_minute: 1000000000"
	for _, c := range []struct{ name, limits string }{
		{"no limit", ""},
		{"minute", minute},
		{"minute and burst", minute + ", burst: 1000000"},
		{"minute, day and month", minute + ", requests_per_day: 1000000000000, credits_per_month: 1000000000000"},
	} {
		b.Run(c.name, func(b *testing.B) {
			benchmarkAdmit(b, "default: {"+c.limits+"}\nroutes: {/: {auth: required, cost: 1}}")
		})
	}
}

func benchmarkAdmit(b *testing.B, policyText string) {
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}

	p, err := policy.Parse("policy.yaml", []byte(policyText))
	must(err)
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{requesttest.Secret}, Now: time.Now})
	must(err)
	credentials, err := auth.NewCache(verifier, time.Now)
	must(err)
	key, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.Max, KeyID: "shop", IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(err)

	meter := usage.Start(usage.Config{Storage: usage.InMemory(), Allowed: func(uuid.UUID) usage.Allowance { return usage.Allowance{} }})
	defer meter.Close(b.Context())
	a := &Admission{
		Credentials: credentials, Policy: func() *policy.Policy { return p }, Usage: meter,
		Store: openStore{now: time.Now()}, StoreTimeout: time.Second,
	}
	o := server.Observer{Logger: slog.New(slog.DiscardHandler)}

	c := &fasthttp.RequestCtx{}
	must(c.Request.Header.Read(bufio.NewReader(strings.NewReader("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer " + key + "\r\n\r\n"))))
	route := p.Routes()[0]

	b.ReportAllocs()
	for b.Loop() {
		r := o.Begin(c)
		must(a.Admit(c, r, route))
		r.MarkSent()
		r.BillCredits(route.Cost)
		o.End(c, r, time.Now())

		c.ResetUserValues()
		c.Response.Reset()
	}
}
