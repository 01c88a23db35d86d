package command

import (
	"io"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/stores"
)

// openRegistryReader opens the registry at url for a command that only reads. It creates no file or schema: a registry
// that doesn't exist yet is empty. The error wraps storeerr.ErrInUse if a gateway has the local file.
func openRegistryReader(url configs.StoreURL) (changes.Storage, error) {
	return asStorage(stores.RegistryReader(url))
}

// openRegistryWriter opens the registry as a gateway does, and so creates its file or schema.
func openRegistryWriter(settings configs.Settings) (changes.Storage, error) {
	return asStorage(stores.Registry(settings))
}

func asStorage(opened io.Closer, err error) (changes.Storage, error) {
	if err != nil {
		return nil, err
	}
	return opened.(changes.Storage), nil //nolint:errcheck,forcetypeassert // package stores returns nothing else
}
