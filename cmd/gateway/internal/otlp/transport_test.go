package otlp

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

// startsWithTLS exports a span and reports whether the listener receives a TLS handshake.
func startsWithTLS(t *testing.T, listener net.Listener) bool {
	t.Helper()
	exporter, err := newExporter(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	giveUp := time.AfterFunc(time.Minute, func() { _ = listener.Close() })
	defer giveUp.Stop()

	ctx, cancel := context.WithCancel(t.Context())
	var exporting sync.WaitGroup
	exporting.Go(func() { _ = exporter.ExportSpans(ctx, tracetest.SpanStubs{{Name: "test"}}.Snapshots()) })
	defer func() {
		cancel()
		exporting.Wait()
		_ = exporter.Shutdown(t.Context())
	}()

	conn, err := listener.Accept()
	if err != nil {
		t.Fatalf("waiting for the exporter: %v", err)
	}
	t.Cleanup(func() { _ = conn.Close() }) // after the exporter has stopped, so that it doesn't reconnect

	var first [1]byte
	if _, err := io.ReadFull(conn, first[:]); err != nil {
		t.Fatal(err)
	}

	const handshakeRecord = 22
	return first[0] == handshakeRecord
}

func TestExporter_UsesTLSAsSpecified(t *testing.T) {
	const anyPort, httpDefault, grpcDefault = "127.0.0.1:0", "127.0.0.1:4318", "127.0.0.1:4317"

	for _, c := range []struct {
		variables string // without the OTEL_EXPORTER_OTLP_ prefix
		address   string
		wantTLS   bool
	}{
		{"", httpDefault, false},
		{"INSECURE=true", httpDefault, false},
		{"INSECURE=false", httpDefault, true},
		{"METRICS_ENDPOINT=https://localhost:PORT", httpDefault, false},
		{"CERTIFICATE=missing.pem", httpDefault, true},
		{"TRACES_CLIENT_CERTIFICATE=missing.pem", httpDefault, true},
		{"ENDPOINT=http://127.0.0.1:PORT", anyPort, false},
		{"ENDPOINT=https://127.0.0.1:PORT INSECURE=true", anyPort, true},
		{"TRACES_ENDPOINT=https://127.0.0.1:PORT", anyPort, true},

		{"PROTOCOL=grpc", grpcDefault, false},
		{"PROTOCOL=grpc TRACES_INSECURE=false", grpcDefault, true},
		{"PROTOCOL=grpc TRACES_CERTIFICATE=missing.pem", grpcDefault, true},
		{"PROTOCOL=grpc CLIENT_CERTIFICATE=missing.pem", grpcDefault, true},
		{"PROTOCOL=grpc ENDPOINT=http://127.0.0.1:PORT", anyPort, false},
		{"PROTOCOL=grpc ENDPOINT=https://127.0.0.1:PORT INSECURE=true", anyPort, true},
		{"PROTOCOL=grpc ENDPOINT=dns:///127.0.0.1:PORT", anyPort, true},
		{"PROTOCOL=grpc ENDPOINT=dns:///127.0.0.1:PORT INSECURE=true", anyPort, false},
		{"PROTOCOL=grpc ENDPOINT=http://127.0.0.1:PORT TRACES_ENDPOINT=dns:///127.0.0.1:PORT", anyPort, true},
	} {
		t.Run(c.variables, func(t *testing.T) {
			listener, err := net.Listen("tcp", c.address)
			if err != nil {
				t.Skipf("another collector may be running: %v", err)
			}
			t.Cleanup(func() { _ = listener.Close() })
			_, port, _ := net.SplitHostPort(listener.Addr().String())

			setEnvironment(t, nil)
			for variable := range strings.FieldsSeq(c.variables) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv("OTEL_EXPORTER_OTLP_"+name, strings.ReplaceAll(value, "PORT", port))
			}

			if got := startsWithTLS(t, listener); got != c.wantTLS {
				t.Errorf("exporting with %q: got TLS=%t, want %t", c.variables, got, c.wantTLS)
			}
		})
	}
}
