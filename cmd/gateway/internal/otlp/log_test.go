package otlp

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// logOfOpen returns what Open logs in the current environment.
func logOfOpen(t *testing.T) string {
	t.Helper()
	var log bytes.Buffer
	before := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	defer slog.SetDefault(before)

	tracing, err := Open("1", "test")
	if err != nil {
		t.Fatal(err)
	}
	if err := tracing.Close(t.Context()); err != nil {
		t.Error(err)
	}
	return log.String()
}

// The warnings depend on the wording of the SDK's log, so this test triggers each of its errors.
func TestOpen_WarnsAboutUnusableVariablesWithoutTheirValues(t *testing.T) {
	notPEM := filepath.Join(t.TempDir(), "hidden.pem")
	if err := os.WriteFile(notPEM, []byte("hidden"), 0o600); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		variables       map[string]string // without the OTEL_EXPORTER_OTLP_ prefix
		setting, advice string
	}{
		"missing CA":          {map[string]string{"CERTIFICATE": "hidden"}, "]CERTIFICATE", "can read"},
		"malformed CA":        {map[string]string{"TRACES_CERTIFICATE": notPEM}, "]CERTIFICATE", "PEM format"},
		"missing certificate": {map[string]string{"CLIENT_CERTIFICATE": "hidden", "CLIENT_KEY": notPEM}, "CLIENT_CERTIFICATE", "can read"},
		"missing key":         {map[string]string{"CLIENT_CERTIFICATE": notPEM, "CLIENT_KEY": "hidden"}, "CLIENT_KEY", "can read"},
		"malformed pair":      {map[string]string{"CLIENT_CERTIFICATE": notPEM, "CLIENT_KEY": notPEM}, "CLIENT_KEY", "its key"},
		"header with a colon": {map[string]string{"HEADERS": "Authorization: hidden"}, "OTLP_HEADERS", "name=value"},
		"header name":         {map[string]string{"TRACES_HEADERS": "Basic hidden=="}, "OTLP_TRACES_HEADERS", "name=value"},
		"header value":        {map[string]string{"HEADERS": "key=hidden%"}, "OTLP_HEADERS", "%25"},
		"timeout":             {map[string]string{"TIMEOUT": "hidden"}, "OTLP_TIMEOUT", "milliseconds"},
		"negative timeout":    {map[string]string{"TRACES_TIMEOUT": "-1"}, "OTLP_TRACES_TIMEOUT", "milliseconds"},
	} {
		for _, protocol := range []string{"http/protobuf", "grpc"} {
			t.Run(name+" with "+protocol, func(t *testing.T) {
				setEnvironment(t, map[string]string{exporterVar: "otlp", protocolVars[1]: protocol})
				for name, value := range c.variables {
					t.Setenv("OTEL_EXPORTER_OTLP_"+name, value)
				}

				log := logOfOpen(t)
				if !strings.Contains(log, c.setting) || !strings.Contains(log, c.advice) {
					t.Errorf("Open with %v: got log %q, want it to contain %q and %q", c.variables, log, c.setting, c.advice)
				}
				if strings.Contains(log, "hidden") {
					t.Errorf("Open with %v: got log %q, want it to omit the values", c.variables, log)
				}
			})
		}
	}
}
