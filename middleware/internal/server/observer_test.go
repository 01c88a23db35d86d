package server_test

import (
	"bufio"
	"maps"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/valyala/fasthttp/fasthttputil"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// serve sends each text to the app on its own connection.
func serve(t *testing.T, app *fiber.App, texts ...string) {
	t.Helper()
	l := fasthttputil.NewInmemoryListener()
	stop := testkit.ServeApp(t, app, l)
	for _, text := range texts {
		sendText(t, l.Dial, text)
	}
	stop()
}

func sendText(t *testing.T, dial func() (net.Conn, error), text string) {
	t.Helper()
	c, err := dial()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close() //nolint:errcheck // has responded
	if _, err := c.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	response, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
}

func TestObserver_CountsEveryResponseOnce(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	f.App = server.NewApp(server.Observer{Requests: f.Requests}, nil) // the lock routes come last, because they include a catch-all handler
	f.App.Get("/elsewhere", func(c *fiber.Ctx) error {
		request.RecordOf(c.Context()).Operation = telemetry.Forward
		return c.SendStatus(fiber.StatusNotFound)
	})
	f.App.Post("/upload", func(c *fiber.Ctx) error { return c.SendStatus(fiber.StatusContinue) })
	f.locks.AddRoutes(f.App)
	authorized := " HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer " + f.Key + "\r\n\r\n"
	serve(t, f.App,
		"DELETE /locks/a"+authorized,
		"DELETE /locks/a HTTP/1.1\r\nHost: h\r\n\r\n",
		"DELETE /locks/%00"+authorized,
		"PUT /locks/a"+authorized,
		"GET /elsewhere"+authorized,
		"GET /nowhere"+authorized,
		"POST /upload HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n", // the client then disconnects
		"not HTTP at all\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: h\r\nX: "+strings.Repeat("x", protocol.MaxHeader)+"\r\n\r\n",
	)
	want := map[string]float64{ // code, operation, status
		"none force_release 204":            1,
		"unauthorized force_release 401":    1,
		"invalid_request force_release 400": 1,
		"method_not_allowed none 405":       1,
		"none forward 404":                  1, // the upstream's response
		"not_found none 404":                1,
		"invalid_request none 400":          2, // one came without its body
		"headers_too_large none 431":        1,
	}
	if got := counters(t, f.Requests); !maps.Equal(got, want) {
		t.Errorf("request counters: got %v, want %v", got, want)
	}
}

// counters returns the counters of a collector by their label values.
func counters(t *testing.T, c prometheus.Collector) map[string]float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, family := range families {
		for _, series := range family.GetMetric() {
			var labels []string
			for _, label := range series.GetLabel() {
				labels = append(labels, label.GetValue())
			}
			if series.GetCounter() != nil {
				values[strings.Join(labels, " ")] = series.GetCounter().GetValue()
			}
		}
	}
	return values
}

func TestObserver_CountsQuotaRefusalsByProject(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) {
		now := time.Now()
		d := store.Decision{At: now}
		d.Quota.Limit, d.Quota.Used, d.Quota.Reset = 1, 1, now.Add(time.Second)
		return d, nil
	})
	for range 3 {
		if response, _ := f.Acquire(); response.StatusCode != fiber.StatusTooManyRequests {
			t.Fatalf("acquire over the quota: got status %d, want 429", response.StatusCode)
		}
	}
	project := f.Project.String()
	if got, want := counters(t, f.Refusals), map[string]float64{project: 3, "other": 0}; !maps.Equal(got, want) {
		t.Errorf("refusal counters: got %v, want %v", got, want)
	}
}
