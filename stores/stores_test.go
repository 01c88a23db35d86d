package stores

import (
	"crypto/tls"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestFromSettings_RefusesOnlyAStoreThatNobodyChose(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		name, variable, inCode string
		want                   error
	}{
		{name: "unset", want: storeerr.ErrNotSet},
		{name: "set to the default", variable: "bolt://gateway-data/locks.db"},
		{name: "set by the program", inCode: "bolt://own.db"},
	} {
		t.Run(c.name, func(t *testing.T) {
			settings, err := configs.LoadStore(map[string]string{"GATEWAY_STORE": c.variable})
			if c.inCode != "" {
				err = errors.Join(err, settings.Store.UnmarshalText([]byte(c.inCode)))
			}
			if err != nil {
				t.Fatal(err)
			}

			open, _ := FromSettings(settings)
			s, err := open(store.Options{Timeout: time.Minute, Logger: slog.New(slog.DiscardHandler)})
			if err == nil {
				err = s.Close()
			}
			if !errors.Is(err, c.want) {
				t.Errorf("opening the store: got %v, want %v", err, c.want)
			}
		})
	}
}

func TestLocksTLS(t *testing.T) {
	for _, c := range []struct {
		store, history string
		want           bool
	}{
		{"rediss", "rediss", true},
		{"redis", "rediss", false},
		{"redis", "", true}, // a misconfiguration, which the store reports
	} {
		settings := configs.Settings{RedisTLS: &tls.Config{}}
		settings.Store.Scheme, settings.AuditHistory.URL.Scheme = c.store, c.history
		if got := locksTLS(settings) != nil; got != c.want {
			t.Errorf("locksTLS for %+v: got TLS settings=%t, want %t", c, got, c.want)
		}
	}
}
