package asynclog

import (
	"context"
	"log/slog"
	"strings"
)

// Wrap returns a logger that passes its records to log through the returned queue. A logger from [Direct] is returned
// unchanged, with a queue that stays empty.
func Wrap(log *slog.Logger) (*slog.Logger, *Queue) {
	q := &Queue{OnLoss: func(dropped int) {
		log.Error("some log lines were dropped because the logger was blocked or too slow", "lines", dropped)
	}}

	if _, ok := log.Handler().(direct); ok {
		return log, q
	}
	return slog.New(queued{log.Handler(), q}), q
}

// Direct returns a logger that [Wrap] leaves alone, so that its lines stay in order with other output. The handler must
// never block.
func Direct(handler slog.Handler) *slog.Logger { return slog.New(direct{handler}) }

type direct struct{ slog.Handler }

// queued is a [slog.Handler] that calls another one through a Queue.
type queued struct {
	next  slog.Handler
	queue *Queue
}

func (h queued) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

func (h queued) WithAttrs(attrs []slog.Attr) slog.Handler {
	return queued{h.next.WithAttrs(attrs), h.queue}
}

func (h queued) WithGroup(name string) slog.Handler { return queued{h.next.WithGroup(name), h.queue} }

func (h queued) Handle(ctx context.Context, r slog.Record) error {
	saved := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	for attr := range r.Attrs {
		attr.Value = attr.Value.Resolve()
		if attr.Value.Kind() == slog.KindString { // Fiber's strings point into buffers that the next request reuses
			attr.Value = slog.StringValue(strings.Clone(attr.Value.String()))
		}
		saved.AddAttrs(attr)
	}

	ctx = context.WithoutCancel(ctx)
	h.queue.Add(func() { _ = h.next.Handle(ctx, saved) }) // like slog.Logger, ignore the handler's error
	return nil
}
