// Package storeerr marks the errors of a store that the gateway treats in a special way, without exporting them.
package storeerr

import (
	"context"
	"errors"
	"fmt"
)

// ErrInUse means that another process has opened the local store.
var ErrInUse = errors.New("in use by another process")

// ErrNoTables means that a database which is only being read lacks the tables, so it has none of their data.
var ErrNoTables = errors.New("the database has no such tables")

type lastingError struct{ error }

func (e lastingError) Unwrap() error { return e.error }

// Lasting marks an error that lasts until an operator changes a setting, so that trying again soon is of no use.
func Lasting(err error) error { return lastingError{err} }

// IsLasting reports whether an error was marked by Lasting.
func IsLasting(err error) bool {
	_, marked := errors.AsType[lastingError](err)
	return marked
}

type diagnosableError struct {
	error
	diagnose func(context.Context) string
}

func (e diagnosableError) Unwrap() error { return e.error }

// WithDiagnosis marks an error whose cause the store can look for, which takes more time than the failed call had. diagnose
// returns advice, or "" if it has none.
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
