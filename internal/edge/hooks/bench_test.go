//go:build unix

package hooks_test

import (
	"bytes"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway"
)

// BenchmarkHooks fetches a 1 KiB response with authenticated GETs over 64 connections. The client, the gateway and the API
// share this process, so subtract the CPU time of the "direct" case from the other cases.
func BenchmarkHooks(b *testing.B) {
	body := bytes.Repeat([]byte("x"), 1<<10)
	api := listen(b)
	server := &fasthttp.Server{Handler: func(c *fasthttp.RequestCtx) { c.Response.SetBodyRaw(body) }}
	go server.Serve(api) //nolint:errcheck // ends with the benchmark
	b.Cleanup(func() { _ = api.Close() })

	environ := map[string]string{"GATEWAY_UPSTREAM": "http://" + api.Addr().String()}
	team := doing(func(c *fiber.Ctx) { c.Request().Header.Set("X-Team", "red") })
	plain := start(b, setup{policy: "routes: {/: {auth: required}}", environ: environ})
	filtered := start(b, setup{
		Config: gateway.Config{Filters: filters{"a": team}, FilterHeaders: []string{"X-Team"}}, policy: oneFilter, environ: environ,
	})
	finding := start(b, setup{Config: gateway.Config{FindCredential: fromCookie}, policy: "routes: {/: {auth: required}}", environ: environ})

	b.Run("direct", func(b *testing.B) { benchmarkGET(b, api.Addr().String(), "Authorization", "Bearer "+plain.key) })
	b.Run("no_hooks", func(b *testing.B) { benchmarkGET(b, plain.addr, "Authorization", "Bearer "+plain.key) })
	b.Run("filter", func(b *testing.B) { benchmarkGET(b, filtered.addr, "Authorization", "Bearer "+filtered.key) })
	b.Run("FindCredential", func(b *testing.B) { benchmarkGET(b, finding.addr, "Cookie", "session="+finding.key) })
}

func benchmarkGET(b *testing.B, addr, header, value string) {
	const connections = 64
	client := &fasthttp.HostClient{Addr: addr, MaxConns: connections}
	defer client.CloseIdleConnections()

	b.ReportAllocs()
	before := cpuTime(b)
	var sent atomic.Int64
	var all sync.WaitGroup
	for range connections {
		all.Go(func() {
			var request fasthttp.Request
			var response fasthttp.Response
			request.SetRequestURI("http://api.example/a?b=c")
			request.Header.Set(header, value)

			for sent.Add(1) <= int64(b.N) {
				if err := client.Do(&request, &response); err != nil || response.StatusCode() != 200 {
					b.Errorf("GET: got status %d and error %v, want 200", response.StatusCode(), err)
					return
				}
			}
		})
	}
	all.Wait()
	b.ReportMetric(float64(cpuTime(b)-before)/float64(time.Microsecond)/float64(b.N), "cpu-µs/op")
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
