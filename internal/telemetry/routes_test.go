package telemetry

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/policy"
)

// reloadable is a Routes whose policy a test can replace.
type reloadable struct {
	*Routes
	t       testing.TB
	current atomic.Pointer[policy.Policy]
}

func newReloadable(t testing.TB, routes string) *reloadable {
	r := &reloadable{t: t}
	r.Routes = NewRoutes(r.current.Load, func() (hosts []string) {
		for _, route := range r.current.Load().Routes() {
			for _, url := range route.Upstream {
				hosts = append(hosts, strings.TrimPrefix(url, "http://"))
			}
		}
		return hosts
	})
	r.reload(routes)
	return r
}

func (r *reloadable) reload(routes string) {
	r.t.Helper()
	next, err := policy.Parse("policy.yaml", []byte("routes: {"+routes+"}"))
	if err != nil {
		r.t.Fatal(err)
	}
	r.current.Store(next)
}

// succeed counts a request that got a 200 from the given instance.
func (r *reloadable) succeed(route, instance string) {
	r.Count(&ForwardedRequest{
		Route: route, Status: 200, Code: None, Duration: 3 * time.Second,
		Instance: instance, UpstreamTime: 2 * time.Second, Overhead: time.Second, HasOverhead: true,
	})
}

// scrape returns the series of one metric, keyed by label values. A histogram's value is the sum of its observations.
func (r *reloadable) scrape(name string) map[string]float64 {
	r.t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(r)
	families, err := registry.Gather()
	if err != nil {
		r.t.Fatal(err)
	}

	values := map[string]float64{}
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		for _, series := range family.GetMetric() {
			var labels []string
			for _, pair := range series.GetLabel() {
				labels = append(labels, pair.GetValue())
			}
			values[strings.Join(labels, " ")] = series.GetCounter().GetValue() + series.GetGauge().GetValue() + series.GetHistogram().GetSampleSum()
		}
	}
	return values
}

type series = map[string]float64

func (r *reloadable) want(name string, want series) {
	r.t.Helper()
	if got := r.scrape(name); !maps.Equal(got, want) {
		r.t.Errorf("%s has %v, want %v", name, got, want)
	}
}

func TestRoutes_CountsByRouteAndInstance(t *testing.T) {
	r := newReloadable(t, `/a: {upstream: ["http://one:81", "http://two"]}, "GET /a/{id}": {auth: required}, /unused: {}`)
	r.succeed("/a", "one:81")
	r.succeed("/a", "two")
	r.succeed("GET /a/{id}", "two")
	r.Count(&ForwardedRequest{Status: 502, Code: "upstream_unavailable", Duration: 5 * time.Second, UpstreamTime: 4 * time.Second})
	r.Count(&ForwardedRequest{Route: "/a", Status: 504, Code: "upstream_timeout", Duration: 30 * time.Second}) // timed out waiting for a slot

	r.want("gateway_route_requests_total", series{
		"none /a 200": 2, "none GET /a/{id} 200": 1, "upstream_unavailable none 502": 1, "upstream_timeout /a 504": 1,
	})
	r.want("gateway_route_request_duration_seconds", series{"/a": 36, "GET /a/{id}": 3, None: 5})
	r.want("gateway_upstream_requests_total", series{"200 one:81": 1, "200 two": 2, "502 none": 1})
	r.want("gateway_upstream_request_duration_seconds", series{"one:81": 2, "two": 4, None: 4})
	r.want("gateway_overhead_duration_seconds", series{"": 3})
}

func TestRoutes_CountsRefusalsButNotTheirDurations(t *testing.T) {
	r := newReloadable(t, `/a: {upstream: "http://one"}`)
	r.Count(&ForwardedRequest{
		Route: "/a", Status: 408, Code: "request_timeout", IsRefusal: true, Duration: 31 * time.Second,
		Instance: "one", UpstreamTime: 30 * time.Second, Overhead: time.Second, HasOverhead: true,
	})

	r.want("gateway_route_requests_total", series{"request_timeout /a 408": 1})
	r.want("gateway_upstream_requests_total", series{"408 one": 1})
	r.want("gateway_route_request_duration_seconds", nil)
	r.want("gateway_upstream_request_duration_seconds", nil)
	r.want("gateway_overhead_duration_seconds", series{"": 0})
}

// Prometheus reports a quantile beyond the last bucket as that bucket's bound, so slower requests would all look alike.
func TestRoutes_HistogramsReachTenMinutes(t *testing.T) {
	r := newReloadable(t, "/a: {upstream: http://one}")
	r.Count(&ForwardedRequest{Route: "/a", Status: 200, Code: None, Duration: 65 * time.Second, Instance: "one", UpstreamTime: 65 * time.Second})

	scrape := httptest.NewRecorder()
	Handler(slog.Default(), prometheus.NewRegistry(), r.registry).ServeHTTP(scrape, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))

	for _, histogram := range []string{
		`gateway_route_request_duration_seconds_bucket{route="/a"`,
		`gateway_upstream_request_duration_seconds_bucket{upstream="one"`,
	} {
		for bound, count := range map[int]int{60: 0, 120: 1, 300: 1, 600: 1} {
			if want := fmt.Sprintf("%s,le=\"%d\"} %d\n", histogram, bound, count); !strings.Contains(scrape.Body.String(), want) {
				t.Errorf("after a request of 65 s, the metrics lack %s", want)
			}
		}
	}
}

func TestRoutes_ReloadDropsOnlySeriesOfRemovedRoutesAndInstances(t *testing.T) {
	r := newReloadable(t, `/kept: {upstream: "http://kept"}, /old: {upstream: "http://old"}`)
	r.succeed("/kept", "kept")
	r.succeed("/old", "old")

	r.reload(`/new: {upstream: "http://new"}, /kept: {upstream: "http://kept"}`)
	r.succeed("/new", "new")
	r.succeed("/kept", "kept")
	r.succeed("/old", "old") // it was in flight during the reload
	r.want("gateway_route_requests_total", series{"none /kept 200": 2, "none /new 200": 1, "none other 200": 1})
	r.want("gateway_route_request_duration_seconds", series{"/kept": 6, "/new": 3, other: 3})
	r.want("gateway_upstream_requests_total", series{"200 kept": 2, "200 new": 1, "200 other": 1})
	r.want("gateway_upstream_request_duration_seconds", series{"kept": 4, "new": 2, other: 2})

	r.reload("") // no request follows, so the scrape has to notice it
	r.want("gateway_route_requests_total", series{"none other 200": 1})
	r.want("gateway_upstream_requests_total", series{"200 other": 1})
}

func TestRoutes_StreamsFollowThePolicy(t *testing.T) {
	r := newReloadable(t, "/kept: {}, /old: {}")
	whole := &streamend.End{By: "api", FirstByte: time.Second, Total: 3 * time.Second, Sent: 500}
	r.CountStream("/kept", whole)
	r.CountStream("/old", whole)

	r.reload("/kept: {}")
	r.CountStream("/kept", &streamend.End{By: "client", Total: time.Second})
	r.CountStream("/old", whole) // it was open during the reload
	r.want("gateway_route_streams_total", series{"api /kept": 1, "client /kept": 1, "api other": 1})
	r.want("gateway_route_stream_sent_bytes_total", series{"/kept": 500, other: 500})
	r.want("gateway_route_stream_first_byte_duration_seconds", series{"/kept": 1, other: 1})
	r.want("gateway_route_stream_duration_seconds", series{"/kept": 4, other: 3})
}

func TestRoutes_OnlyTheFirstRoutesHaveTheirOwnLabel(t *testing.T) {
	var routes strings.Builder
	for i := range 502 {
		fmt.Fprintf(&routes, "/r%d: {auth: required, alarm: %t}, ", i+1, i < 499)
	}

	r := newReloadable(t, routes.String())
	for _, route := range []string{"/r1", "/r500", "/r501", "/r502"} {
		r.succeed(route, "")
	}
	r.want("gateway_route_requests_total", series{"none /r1 200": 1, "none /r500 200": 1, "none other 200": 2})
	r.want("gateway_route_alarm_off", series{"/r500": 1})

	r.reload("/first: {}, " + routes.String())
	r.succeed("/r500", "")
	r.want("gateway_route_requests_total", series{"none /r1 200": 1, "none other 200": 3})
	r.want("gateway_route_alarm_off", nil)

	r.reload("/r502: {}")
	r.succeed("/r502", "")
	r.want("gateway_route_requests_total", series{"none /r502 200": 1, "none other 200": 3})
}

func TestRoutes_AlarmOffFollowsThePolicy(t *testing.T) {
	r := newReloadable(t, "/poll: {auth: required, alarm: false}, /orders: {}")
	r.want("gateway_route_alarm_off", series{"/poll": 1})

	r.reload("/poll: {}, /orders: {auth: required, alarm: false}")
	r.want("gateway_route_alarm_off", series{"/orders": 1})
}

func TestRoutes_NamesLikeNoneAndOtherKeepTheirOwnSeries(t *testing.T) {
	r := newReloadable(t, `/none: {upstream: "http://none"}, /other: {upstream: "http://other"}`)
	r.succeed("/none", "none")
	r.succeed("/other", "other")
	r.succeed("", "")
	r.succeed("/removed", "removed")
	r.want("gateway_route_requests_total", series{"none /none 200": 1, "none /other 200": 1, "none none 200": 1, "none other 200": 1})
	r.want("gateway_upstream_requests_total", series{"200 none (host)": 1, "200 other (host)": 1, "200 none": 1, "200 other": 1})

	r.reload("")
	r.want("gateway_upstream_requests_total", series{"200 none": 1, "200 other": 1})

	for _, name := range []string{None, other} {
		if _, err := policy.Parse("policy.yaml", []byte("routes: {"+name+": {}}")); err == nil {
			t.Errorf("the policy accepts a route named %s, which would share that label", name)
		}
	}
}

func TestRoutes_ConcurrentReloadsKeepCountsAndDropStaleSeries(t *testing.T) {
	const kept = `/kept: {upstream: "http://kept"}`
	r := newReloadable(t, kept)

	var sent atomic.Int64
	var isOver atomic.Bool
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			for !isOver.Load() {
				for _, route := range r.current.Load().Routes() {
					r.succeed(route.Prefix, route.Prefix[1:])
				}
				sent.Add(1)
			}
		})
	}

	for i := range 200 {
		r.reload(fmt.Sprintf(`%s, /r%d: {upstream: "http://r%[2]d"}`, kept, i))
		r.succeed("/removed", "removed") // forces Routes to pick up each policy version
	}
	r.reload(kept)
	isOver.Store(true)
	clients.Wait()

	for name, labels := range map[string]string{"gateway_route_requests_total": "none /kept 200", "gateway_upstream_requests_total": "200 kept"} {
		got := r.scrape(name)
		maps.DeleteFunc(got, func(labels string, _ float64) bool { return strings.Contains(labels, other) })
		if got[labels] != float64(sent.Load()) || len(got) > 1 {
			t.Errorf("apart from other, %s has %v, want only %q, with %d", name, got, labels, sent.Load())
		}
	}
}

func BenchmarkRoutes(b *testing.B) {
	r := newReloadable(b, `/v2/orders: {upstream: "http://orders.internal:8080"}`)
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			r.succeed("/v2/orders", "orders.internal:8080")
		}
	})
}
