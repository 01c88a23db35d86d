package assembly_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestTraces_DoNotBlameAPIForDisconnect(t *testing.T) {
	ctx, disconnect := context.WithCancel(t.Context())
	defer disconnect()
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		disconnect()
		<-r.Context().Done()
	}))
	t.Cleanup(api.Close)

	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_PROXY_AUTH": "optional"})
	must(t, err)
	spans := tracetest.NewSpanRecorder()
	url := serve(t, open(t, gateway.Config{
		Store: newStore(t), Settings: &settings, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		Traces: sdk.NewTracerProvider(sdk.WithSpanProcessor(spans), sdk.WithSampler(sdk.AlwaysSample())),
	}))

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/search", nil)
	must(t, err)
	if response, err := http.DefaultClient.Do(request); err == nil {
		must(t, response.Body.Close())
		t.Fatalf("got status %d, want no response", response.StatusCode)
	}

	testkit.Eventually(t, "both spans have ended", func() bool { return len(spans.Ended()) == 2 })
	for _, span := range spans.Ended() {
		if got := span.Status().Code; got != codes.Unset {
			t.Errorf("after a disconnect, the %v span has status %v, want none", span.SpanKind(), got)
		}
	}
}
