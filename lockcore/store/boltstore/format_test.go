package boltstore

import (
	"bytes"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/testkit/released"
	"github.com/project-locks/gateway/lockcore/store"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return data
}

// openFixture opens a copy of a release's store file, with the clock fixed at now.
func openFixture(t *testing.T, fixture string, now time.Time) *boltStore {
	path := filepath.Join(t.TempDir(), "locks.db")
	must(t, os.WriteFile(path, released.Read(t, fixture, "locks.db"), 0o600))
	if counts, err := fs.ReadFile(released.Open(t, fixture), "boltstore/locks.db"+countsSuffix); err == nil { // since 0.28.0
		must(t, os.WriteFile(path+countsSuffix, counts, 0o600))
	}

	clock := &manualClock{}
	clock.set(now)
	s, err := open(path, store.Options{Released: ignore, Logger: slog.Default()}, clock.now, clock.elapsed)
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestReleasedFormats_LoadIntact(t *testing.T) {
	for _, fixture := range released.Since(released.FirstWithLeases) {
		t.Run(fixture, func(t *testing.T) {
			want := released.Responses(t, fixture)
			s := openFixture(t, fixture, want.End)
			want.WantLeases(t, s)
			if _, err := os.Stat(s.counts.path); err == nil {
				released.WantDays(t, fixture, s)
				released.WantWindows(t, fixture, s)
			}
		})
	}
}

func TestReleasedWaitQueue_LoadsIntact(t *testing.T) {
	for _, release := range released.Since(released.FirstWithRecords) {
		t.Run(release, func(t *testing.T) {
			released.WantLine(t, release, openFixture(t, release, released.Responses(t, release).End))
		})
	}
}

func TestReleasedHistory_LoadsIntact(t *testing.T) {
	for _, release := range released.Since(released.FirstWithHistory) {
		s := openTempStore(t)
		must(t, os.WriteFile(s.db.Path()+".audit", released.Read(t, release, "locks.db.audit"), 0o600))
		released.WantHistory(t, release, s)
	}
}

func TestReleasedRecords_LoadIntact(t *testing.T) {
	for _, release := range released.Since(released.FirstWithRecords) {
		t.Run(release, func(t *testing.T) {
			s := openFixture(t, release, released.Responses(t, release).End) // a job's deadline depends on its lease
			must(t, os.WriteFile(s.db.Path()+".usage", released.Read(t, release, "locks.db.usage"), 0o600))
			released.WantRecords(t, release, s)
		})
	}
}

func openReleasedRegistry(t *testing.T, release string) changes.Storage {
	path := filepath.Join(t.TempDir(), "registry.db")
	must(t, os.WriteFile(path, released.Read(t, release, "registry.db"), 0o600))
	return openRegistry(t, path, false)
}

func TestReleasedRegistry_LoadsIntact(t *testing.T) {
	for _, release := range released.Since(released.FirstWithRegistry) {
		t.Run(release, func(t *testing.T) { released.WantRegistry(t, release, openReleasedRegistry(t, release)) })
	}
}

func TestReleasedReceipts_MatchTheirRegistry(t *testing.T) {
	for _, release := range released.Since(released.FirstWithReceipts) {
		t.Run(release, func(t *testing.T) {
			s := openTempStore(t)
			must(t, os.WriteFile(s.db.Path()+".usage", released.Read(t, release, "locks.db.usage"), 0o600))
			released.WantNoLoss(t, release, s, openReleasedRegistry(t, release))
		})
	}
}

func TestNewerFormat_IsRefusedAndUnchanged(t *testing.T) {
	path := filepath.Join(t.TempDir(), "locks.db")
	s, _ := openWithClock(t, path)
	must(t, s.db.Update(func(tx *bbolt.Tx) error {
		meta := tx.Bucket(metaBucket)
		return meta.Put(formatKey, appendInts(nil, decodeInt(meta.Get(formatKey))+1))
	}))
	must(t, s.Close())
	before := readFile(t, path)
	if _, err := openPath(path, ignore); err == nil || !strings.Contains(err.Error(), path+": it has format 3") {
		t.Errorf("opening a newer format: got error %v, want one that names the file and its format", err)
	}
	if !bytes.Equal(readFile(t, path), before) {
		t.Error("Open modified a file that it refused")
	}
}
