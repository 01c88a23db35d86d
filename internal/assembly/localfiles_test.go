package assembly_test

import (
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/stores"
)

// Here another process closes each file just after the gateway's first attempt. The end-to-end tests cover one that never does.
func TestNew_WaitsForLocalFilesThatAreInUse(t *testing.T) {
	dir := t.TempDir()
	settings := loadSettings(t, map[string]string{"GATEWAY_REGISTRY": "bolt://" + filepath.Join(dir, "registry.db")})
	openStore := boltstore.At(filepath.Join(dir, "locks.db"))

	heldStore, err := openStore(store.Options{Timeout: time.Second, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	heldRegistry, err := stores.Registry(*settings)
	must(t, err)

	log := &testkit.Log{}
	open(t, gateway.Config{
		Settings: settings, AuditLog: io.Discard, Logger: log.Logger(),
		Store: func(options store.Options) (store.Store, error) {
			opened, err := openStore(options)
			if err != nil {
				must(t, heldStore.Close())
			}
			return opened, err
		},
		Registry: func(settings configs.Settings) (io.Closer, error) {
			opened, err := stores.Registry(settings)
			if err != nil {
				must(t, heldRegistry.Close())
			}
			return opened, err
		},
	})

	testkit.Eventually(t, "the log mentions both waits", func() bool { return strings.Count(log.String(), "waiting for another process") == 2 })
}
