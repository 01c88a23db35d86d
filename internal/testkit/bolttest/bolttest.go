// Package bolttest opens a local store for tests.
package bolttest

import (
	"log/slog"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

// Open opens the store file at path. The released callback is the store's Options.Released.
func Open(path string, released func(project uuid.UUID, key string)) (backend.Backend, error) {
	s, err := boltstore.At(path)(store.Options{Released: released, Logger: slog.Default()})
	return backend.Of(s), err
}
