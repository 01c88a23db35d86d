package command

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func captureServiceLog(t *testing.T) *testkit.Log {
	log := &testkit.Log{}
	previous := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(log, nil)))
	t.Cleanup(func() { slog.SetDefault(previous) })
	return log
}

func TestServe_LogsDefaultStore(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	log := captureServiceLog(t)

	startGateway(t, map[string]string{"GATEWAY_STORE": ""})
	wantTexts(t, log.String(), "store=bolt://gateway-data/locks.db", filepath.Join(dir, "gateway-data", "locks.db"))
}

func TestLogStore_OmitsPassword(t *testing.T) {
	for _, url := range []string{"redis://:hidden@db.test/1", "postgres://app:hidden@db.test/locks?password=hidden"} {
		var store configs.StoreURL
		if err := store.UnmarshalText([]byte(url)); err != nil {
			t.Fatal(err)
		}

		log := captureServiceLog(t)
		logStore(store)
		if got := log.String(); !strings.Contains(got, "db.test") || strings.Contains(got, "hidden") {
			t.Errorf("%s: got %q, want the host without the password", url, got)
		}
	}
}
