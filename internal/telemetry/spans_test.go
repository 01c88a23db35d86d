package telemetry

import (
	"slices"
	"testing"

	"github.com/google/uuid"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

func TestTracing_MasksLockTokenSentAsMethod(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans), sdk.WithSampler(sdk.AlwaysSample()))
	token := uuid.NewString()

	_, span := NewTracing(provider, nil).Request(propagation.MapCarrier{}, token)
	span.End()

	want := attribute.String("http.request.method_original", "[token]")
	if got := spans.Ended()[0].Attributes(); !slices.Contains(got, want) {
		t.Errorf("with the method %s: got the attributes %v, want %v", token, got, want)
	}
}
