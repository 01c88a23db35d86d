package stores

import (
	"crypto/tls"
	"testing"

	"github.com/project-locks/gateway/configs"
)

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
