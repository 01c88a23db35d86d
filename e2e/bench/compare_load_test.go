package bench

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// steadily calls send at a fixed rate and waits for all calls to return. Unlike wrk, it doesn't wait for a response before
// sending the next request, so a stalled server gets as many requests as it would from real clients.
func steadily(perSecond int, length time.Duration, send func(i int)) {
	var calls sync.WaitGroup
	began := time.Now()
	interval := time.Second / time.Duration(perSecond)
	for i := range int(length / interval) {
		time.Sleep(time.Until(began.Add(time.Duration(i) * interval)))
		calls.Go(func() { send(i) })
	}
	calls.Wait()
}

// loadClient sends requests to one server. It competes less with that server for CPU time than a net/http client would.
type loadClient struct{ *fasthttp.HostClient }

func newLoadClient(t *testing.T, s server) loadClient {
	c := loadClient{&fasthttp.HostClient{Addr: s.address, MaxConns: 10_000, MaxIdemponentCallAttempts: 1}}
	t.Cleanup(c.CloseIdleConnections)
	return c
}

// send returns an error unless the request succeeds in time. After the timeout, it closes the connection.
func (c loadClient) send(r harness.Request, timeout time.Duration) error {
	out := fasthttp.AcquireRequest()
	defer fasthttp.ReleaseRequest(out)
	out.Header.SetMethod(r.Method)
	out.SetRequestURI("http://api" + r.Path)
	out.SetBodyString(r.Body)
	for name, values := range r.Header {
		out.Header.Set(name, values[0])
	}

	in := fasthttp.AcquireResponse()
	defer fasthttp.ReleaseResponse(in)
	if err := c.DoTimeout(out, in, timeout); err != nil {
		return err
	}
	if in.StatusCode() >= fasthttp.StatusMultipleChoices {
		return fmt.Errorf("%s %s: status %d, want a success: %s", r.Method, r.Path, in.StatusCode(), in.Body())
	}
	return nil
}

// p99Latency sends requests at a fixed rate for one usageInterval, and returns their p99 latency in milliseconds.
func (c loadClient) p99Latency(t *testing.T, perSecond int, next func() harness.Request) float64 {
	latencies := make([]time.Duration, usageInterval*time.Duration(perSecond)/time.Second)
	steadily(perSecond, usageInterval, func(i int) {
		r := next()
		sent := time.Now()
		if err := c.send(r, harness.MaxWait); err != nil {
			t.Error(err)
		}
		latencies[i] = time.Since(sent)
	})

	slices.Sort(latencies)
	return latencies[len(latencies)*99/100].Seconds() * 1000
}
