package deadline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAt_ExpiresOnTime(t *testing.T) {
	for name, derive := range map[string]func(context.Context) (context.Context, context.CancelFunc){
		"itself":        func(ctx context.Context) (context.Context, context.CancelFunc) { return ctx, func() {} },
		"a derived one": context.WithCancel,
		"a longer one": func(ctx context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(ctx, time.Hour)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ctx, cancel := derive(At(began.Add(time.Second)))
			defer cancel()

			time.Sleep(time.Second / 2)
			if err := ctx.Err(); err != nil {
				t.Errorf("%s: error %v after half of its time, want none", name, err)
			}

			<-ctx.Done()
			if took := time.Since(began); took != time.Second || !errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
				t.Errorf("%s: ended after %v with %v, want an exceeded deadline after 1s", name, took, context.Cause(ctx))
			}
		})
	}
}

func TestAt_PollingBeforeTheDeadlineStartsNoTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := &fixedContext{end: time.Now().Add(time.Second)}
		_, _ = ctx.Deadline()
		_ = ctx.Value("key")
		if err := ctx.Err(); err != nil || ctx.timed != nil {
			t.Errorf("before its end: error %v, timer started: %t; want neither", err, ctx.timed != nil)
		}

		time.Sleep(time.Second)
		if err := ctx.Err(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("at its end: error %v, want an exceeded deadline", err)
		}
	})
}

func TestOutlasts_IsTrueOnlyIfTheContextCannotEndSooner(t *testing.T) {
	inAnHour := At(time.Now().Add(time.Hour))
	derived, cancel := context.WithCancel(inAnHour)
	defer cancel()

	for name, c := range map[string]struct {
		ctx  context.Context
		want bool
	}{
		"ends in an hour":  {inAnHour, true},
		"ends in a second": {At(time.Now().Add(time.Second)), false},
		"can be canceled":  {derived, false},
	} {
		if got := Outlasts(c.ctx, time.Minute); got != c.want {
			t.Errorf("a context that %s outlasts a minute: %t, want %t", name, got, c.want)
		}
	}
}
