package main

import (
	"fmt"
	"io"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/records/registry/changes"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/stores"
)

// openRegistryReader opens the registry at url for a command that only reads. It creates no file or schema: a registry
// that doesn't exist yet is empty. The error wraps storeerr.ErrInUse if a gateway has the local file.
func openRegistryReader(url configs.StoreURL) (changes.Storage, error) {
	var opened io.Closer
	var err error
	switch url.Scheme {
	case configs.SchemeBolt:
		opened, err = boltstore.OpenRegistry(url.Path, true)
	case configs.SchemePostgres:
		opened, err = pgstore.OpenRegistry(pgstore.Config{URL: string(url.Bytes())}, true)
	default:
		err = fmt.Errorf("%s can't hold a registry; use postgres://HOST:PORT/DATABASE or bolt://PATH", url)
	}

	if err != nil {
		return nil, err
	}
	return opened.(changes.Storage), nil //nolint:errcheck,forcetypeassert // both return one
}

// openRegistryWriter opens the registry as a gateway does, and so creates its file or schema.
func openRegistryWriter(settings configs.Settings) (changes.Storage, error) {
	opened, err := stores.Registry(settings)
	if err != nil {
		return nil, err
	}
	return opened.(changes.Storage), nil //nolint:errcheck,forcetypeassert // it returns one
}
