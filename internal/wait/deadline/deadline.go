// Package deadline has a context that only time can end.
//
// A store has to return soon after its caller's context is done. With an ordinary context that can happen at any moment,
// so one goroutine has to watch the context while another one talks to the server. With this context, the store knows
// how long it has, and can do the work in its caller's goroutine.
package deadline

import (
	"context"
	"sync"
	"time"
)

// At returns a context that ends at the given time. It can't be canceled, and has no values. Its timer starts only when
// something waits for it.
func At(end time.Time) context.Context { return &fixedContext{end: end} }

// Outlasts reports whether ctx is certain not to end within d. That's known only of a context from [At]: one that is
// derived from it can be canceled.
func Outlasts(ctx context.Context, d time.Duration) bool {
	f, ok := ctx.(*fixedContext)
	return ok && time.Until(f.end) > d
}

type fixedContext struct {
	end time.Time

	start sync.Once
	timed context.Context // has the timer; read it through withTimer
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

// AfterFunc is for package context. Without it, each context that is derived from this one would need a goroutine.
func (f *fixedContext) AfterFunc(call func()) (stop func() bool) {
	return context.AfterFunc(f.withTimer(), call)
}
