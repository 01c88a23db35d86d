package boltstore

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
)

func openTempStore(t *testing.T) *boltStore {
	t.Helper()
	s, err := openPath(filepath.Join(t.TempDir(), "locks.db"), func(uuid.UUID, string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestHistory(t *testing.T) {
	t.Parallel()
	historytest.Run(t, openTempStore(t))
}

func TestHistory_DamagedFileIsAnError(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func([]byte) []byte{
		"text":        func([]byte) []byte { return []byte("not a database") },
		"cut off":     func(file []byte) []byte { return file[:3*os.Getpagesize()] },
		"overwritten": func(file []byte) []byte { clear(file[2*os.Getpagesize():]); return file },
	} {
		s := openTempStore(t)
		h, path := historytest.Open(t, s, audit.Retention{}), s.db.Path()+".audit"
		historytest.Append(t, h, historytest.Entries(audit.Ownership, 100)...)
		file, err := os.ReadFile(path)
		if err := errors.Join(err, h.Close(), os.WriteFile(path, damage(file), 0o600)); err != nil {
			t.Fatal(err)
		}
		h = historytest.Open(t, s, audit.Retention{})
		for range 2 {
			if _, err := h.Find(t.Context(), audit.Query{}); !errors.Is(err, errDamaged) || !strings.Contains(err.Error(), path) {
				t.Errorf("%s: Find returned %v, want errDamaged with the path", name, err)
			}
		}
	}
}

func BenchmarkHistory(b *testing.B) {
	historytest.Bench(b, func(b *testing.B) (history.Storage, func() int64) {
		f := &historyFile{path: filepath.Join(b.TempDir(), "locks.db.audit")}
		return f, func() (size int64) {
			_ = f.db.View(func(tx *bbolt.Tx) error { size = tx.Size(); return nil })
			return size
		}
	})
}
