package assembly

import (
	"io"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

type recoveredStore struct {
	store.Store
	recoveries backend.Recoveries
}

func (s recoveredStore) Recoveries() backend.Recoveries { return s.recoveries }

func TestFleet_ReportChangesWithRecoveriesAndConflicts(t *testing.T) {
	at := time.Now()
	recoveries := backend.Recoveries{Count: 2, Conflicts: 1, LastConflict: at, Last: backend.Recovery{At: at, Conflicts: 1}}
	open := func(o store.Options) (store.Store, error) {
		s, err := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))(o)
		return recoveredStore{s, recoveries}, err
	}

	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKL"})
	if err != nil {
		t.Fatal(err)
	}
	g, err := New(Config{Settings: settings, Store: open, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close() //nolint:errcheck // other tests cover closing

	all, err := g.records.Fleet.List(t.Context())
	if err != nil || len(all) != 1 || !all[0].LastConflict.Equal(at) || all[0].Recoveries != 2 {
		t.Errorf("with recoveries %+v: got reports %+v and error %v, want one with that count and conflict", recoveries, all, err)
	}
}
