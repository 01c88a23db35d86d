//go:build unix

package proxy_test

import (
	"bytes"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/valyala/fasthttp"
)

// BenchmarkForward compares a 1 KiB GET through the gateway with the same GET sent directly to the upstream. The
// client, gateway and upstream share this process, so the difference in CPU time is the gateway's overhead.
func BenchmarkForward(b *testing.B) {
	body := bytes.Repeat([]byte("x"), 1<<10)
	listener := listen(b)
	server := &fasthttp.Server{Handler: func(c *fasthttp.RequestCtx) { c.Response.SetBodyRaw(body) }}
	go server.Serve(listener) //nolint:errcheck // ends with the benchmark
	b.Cleanup(func() { _ = listener.Close() })
	upstream := "http://" + listener.Addr().String()

	b.Run("direct", func(b *testing.B) { benchmarkGET(b, upstream) })
	b.Run("forwarded", func(b *testing.B) { benchmarkGET(b, "http://"+startGateway(b, upstream).addr) })
}

// benchmarkGET sends b.N requests over 64 connections.
func benchmarkGET(b *testing.B, url string) {
	const connections = 64
	client := &fasthttp.Client{MaxConnsPerHost: connections}
	defer client.CloseIdleConnections()
	requests := make(chan struct{})
	var all sync.WaitGroup
	for range connections {
		all.Go(func() {
			for range requests {
				if status, _, err := client.Get(nil, url+"/a?b=c"); err != nil || status != http.StatusOK {
					b.Errorf("GET: got status %d and error %v, want 200", status, err)
				}
			}
		})
	}
	b.ReportAllocs()
	b.ResetTimer()
	before := cpuTime(b)
	for range b.N {
		requests <- struct{}{}
	}
	close(requests)
	all.Wait()
	b.ReportMetric(float64((cpuTime(b)-before).Nanoseconds())/1000/float64(b.N), "cpu-µs/op")
}

// cpuTime returns the CPU time this process has used.
func cpuTime(t testing.TB) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
