package e2e

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"
	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestTraces checks that a request and its store decision are spans in the client's trace, that they
// contain no secret, and that they're sent before the gateway exits.
func TestTraces(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	spans := map[string]*trace.Span{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var export collector.ExportTraceServiceRequest
		body, err := io.ReadAll(r.Body)
		if err != nil || proto.Unmarshal(body, &export) != nil || r.URL.Path != "/v1/traces" {
			t.Errorf("the collector got a request for %s (read error: %v), want a valid OTLP export to /v1/traces", r.URL, err)
		}
		w.Header().Set("Content-Type", "application/x-protobuf")
		mu.Lock()
		defer mu.Unlock()
		for _, resource := range export.GetResourceSpans() {
			for _, scope := range resource.GetScopeSpans() {
				for _, span := range scope.GetSpans() {
					spans[span.GetName()] = span
				}
			}
		}
	}))
	t.Cleanup(server.Close)
	const traceID, parentID = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
	g := harness.Start(t, harness.Settings{"OTEL_EXPORTER_OTLP_ENDPOINT": server.URL, "OTEL_BSP_SCHEDULE_DELAY": "600000"})
	id := uuid.NewString()
	c := g.Client(t, uuid.New())
	c.Do(harness.Acquire("private-key", uuid.New(), 60).With(harness.RequestIDHeader, id).
		With("Traceparent", "00-"+traceID+"-"+parentID+"-01")).Granted(http.StatusCreated)

	// A span ends after its response is sent. The next request on the connection waits for the span to end, but shutdown
	// doesn't.
	c.Do(harness.Read("key").With("Authorization", "Bearer wrong")).Want(http.StatusUnauthorized, "unauthorized")
	g.Stop()

	mu.Lock()
	defer mu.Unlock()
	request, decision := spans["POST /locks/{key}/lease"], spans["store decision"]
	if hex.EncodeToString(request.GetTraceId()) != traceID || hex.EncodeToString(request.GetParentSpanId()) != parentID {
		t.Errorf("the request isn't in the client's trace: %v", request)
	}
	if string(decision.GetParentSpanId()) != string(request.GetSpanId()) {
		t.Errorf("the decision's span isn't a child of the request's span: %v, %v", decision, request)
	}
	text := request.String() + decision.String()
	if secret := g.FindSecret(text); secret != "" || strings.Contains(text, "private-key") {
		t.Errorf("the spans contain the secret %q or the lock key: %s", secret, text)
	}
	for _, value := range []string{id, "acquire", "granted"} {
		if !strings.Contains(text, strconv.Quote(value)) {
			t.Errorf("the spans lack %s: %s", value, text)
		}
	}
}

func TestTraces_PropagatorSettingControlsForwardedHeaders(t *testing.T) {
	t.Parallel()
	const parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00"
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got := r.Header.Get("Traceparent")
		w.Header().Set("Got", fmt.Sprintf("trace %t, same %t, state %q", got != "", got == parent, r.Header.Values("Tracestate")))
	}))
	t.Cleanup(api.Close)

	for propagators, want := range map[string]string{
		"tracecontext": `trace true, same false, state ["a=1,b=2"]`,
		"baggage":      `trace true, same true, state ["a=1" "b=2"]`,
		"none":         `trace false, same false, state []`,
	} {
		g := harness.Start(t, harness.Settings{
			"GATEWAY_UPSTREAM": api.URL, "GATEWAY_PROXY_AUTH": "optional", "OTEL_PROPAGATORS": propagators,
			"OTEL_EXPORTER_OTLP_ENDPOINT": api.URL, "OTEL_TRACES_SAMPLER": "always_off",
		})
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, g.URL, nil) // the URL is valid
		request.Header = http.Header{"Traceparent": {parent}, "Tracestate": {"a=1", "b=2"}}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()

		if got := response.Header.Get("Got"); got != want {
			t.Errorf("OTEL_PROPAGATORS=%s: the API got %s, want %s", propagators, got, want)
		}
	}
}

func TestTraces_UnreachableCollectorDoesNotFailRequests(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1", "OTEL_BSP_SCHEDULE_DELAY": "20"})
	c := g.Client(t, uuid.New())
	for range 100 {
		c.Read("key").Free()
	}
}
