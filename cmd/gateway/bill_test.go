package main

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/admin/usageapi"
)

func TestUsageCommand_FailsOnlyForAnIncompleteBill(t *testing.T) {
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Query().Get("month") != "2020-10" {
			w.Header().Set(usageapi.HeaderIncomplete, "A gateway has crashed.")
		}
		_, _ = w.Write([]byte(`[{"requests": 4711}]`))
	}))
	defer admin.Close()

	for args, want := range map[string]error{"--month 2020-10": nil, "--month 2020-11": cli.ExitCode(1), "--since 2020-11": nil} {
		var stdout, stderr bytes.Buffer
		err := process{stdout: &stdout, stderr: &stderr}.command(t.Context(), strings.Fields("usage --csv --admin "+admin.URL+" "+args))
		if !errors.Is(err, want) || !strings.Contains(stdout.String(), "4711") {
			t.Errorf("usage %s: %v, want %v\n%s%s", args, err, want, &stdout, &stderr)
		}
	}
}
