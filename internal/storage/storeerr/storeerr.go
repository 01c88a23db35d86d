// Package storeerr identifies store errors that the gateway handles specially, without adding them to the public API.
package storeerr

import (
	"context"
	"errors"
	"fmt"
)

// StartsEmpty is the caution that accompanies any advice to use another store or registry.
const StartsEmpty = "a new store or registry starts without leases, bills or revocations unless you copy them " +
	"(see docs/stores.md#moving-to-another-store)"

// ErrNotSet explains why a gateway that serves needs GATEWAY_STORE: with a default, each replica and each new container
// would silently grant locks from its own file. It suggests the commands' default path, which opens any existing store.
var ErrNotSet = errors.New("not set; gateways and apps that share locks need the same redis:// or postgres:// URL. " +
	"For a single one whose working directory survives restarts, or to keep the file that it already has, " +
	"set GATEWAY_STORE=bolt://gateway-data/locks.db; " + StartsEmpty)

// ErrInUse means that another process has opened the local store.
var ErrInUse = errors.New("in use by another process")

// ErrNoTables means that a database opened read-only doesn't have the tables, so there is no data to read.
var ErrNoTables = errors.New("the database doesn't have the required tables")

type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

// Permanent marks err as one that will persist until an operator changes a setting. This tells callers not to retry
// right away.
func Permanent(err error) error { return permanentError{err} }

// IsPermanent reports whether an error was marked by Permanent.
func IsPermanent(err error) bool {
	_, marked := errors.AsType[permanentError](err)
	return marked
}

type diagnosableError struct {
	error
	diagnose func(context.Context) string
}

func (e diagnosableError) Unwrap() error { return e.error }

// WithDiagnosis attaches a function to err that can investigate its cause later. Use it for checks that are too slow to
// run during the failed call. The function returns advice, or "" if it has none.
func WithDiagnosis(err error, diagnose func(context.Context) string) error {
	return diagnosableError{err, diagnose}
}

// Diagnose adds the store's advice to an error that was marked by WithDiagnosis. It returns any other error unchanged.
func Diagnose(ctx context.Context, err error) error {
	if marked, ok := errors.AsType[diagnosableError](err); ok {
		if advice := marked.diagnose(ctx); advice != "" {
			return fmt.Errorf("%w; %s", err, advice)
		}
	}
	return err
}
