// Package deadline provides a context that expires at a fixed time and can't be canceled.
//
// A store must return soon after its caller's context is done. An ordinary context can be canceled at any moment, so
// the store needs two goroutines: one watches the context while the other talks to the database. With this package's
// context, the store knows in advance how much time it has and can do the work on the caller's goroutine.
package deadline

import (
	"context"
	"sync"
	"time"
)

// At returns a context that expires at end. It can't be canceled and carries no values. Its timer is created only when
// something waits on it.
func At(end time.Time) context.Context { return &fixedContext{end: end} }

// Outlasts reports whether ctx is guaranteed to remain active for at least d. This can be true only for a context
// returned directly by [At], since derived contexts can be canceled.
func Outlasts(ctx context.Context, d time.Duration) bool {
	f, ok := ctx.(*fixedContext)
	return ok && time.Until(f.end) > d
}

type fixedContext struct {
	end time.Time

	start sync.Once
	timed context.Context // created lazily; access through withTimer
}

func (f *fixedContext) withTimer() context.Context {
	f.start.Do(func() {
		ctx, cancel := context.WithDeadline(context.Background(), f.end) //nolint:gosec // only its timer ends it
		_ = cancel
		f.timed = ctx
	})
	return f.timed
}

func (f *fixedContext) Deadline() (time.Time, bool) { return f.end, true }

func (f *fixedContext) Done() <-chan struct{} { return f.withTimer().Done() }

func (f *fixedContext) Err() error {
	if time.Now().Before(f.end) {
		return nil
	}
	return f.withTimer().Err()
}

func (*fixedContext) Value(any) any { return nil }

// AfterFunc is called by the standard context package when a context is derived from this one. Without this method,
// that package would start a goroutine for each derived context.
func (f *fixedContext) AfterFunc(call func()) (stop func() bool) {
	return context.AfterFunc(f.withTimer(), call)
}
