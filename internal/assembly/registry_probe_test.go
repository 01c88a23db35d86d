package assembly

import (
	"testing"

	"github.com/project-locks/gateway/configs"
)

func TestNeedsProbe_UnlessTheReceiptsAreInRedis(t *testing.T) {
	t.Parallel()
	const postgres, redis, file = configs.SchemePostgres, configs.SchemeRedis, configs.SchemeBolt

	for _, c := range []struct {
		registry, store, history string
		inMemory, want           bool
	}{
		{registry: postgres, store: postgres, want: true},
		{registry: postgres, store: redis, history: postgres, want: true},
		{registry: postgres, store: file, want: true},
		{registry: postgres, store: redis, inMemory: true, want: true},
		{registry: postgres, store: redis},
		{registry: postgres, store: postgres, history: configs.SchemeRediss},
		{registry: file, store: file},
	} {
		var settings configs.Settings
		settings.Registry.Scheme = c.registry
		settings.Store.Scheme = c.store
		settings.AuditHistory.URL.Scheme = c.history

		if got := needsProbe(settings, !c.inMemory); got != c.want {
			t.Errorf("needsProbe for %+v: got %t, want %t", c, got, c.want)
		}
	}
}
