package systemd

import (
	"bytes"
	"context"
	"io"
	"log/slog"
)

// WithPriority returns a writer that prefixes each line with the journal priority for level. The journal strips the
// prefix; see sd-daemon(3). Each write must consist of whole lines.
func WithPriority(journal io.Writer, level slog.Level) io.Writer {
	switch {
	case level >= slog.LevelError:
		return prefixWriter{journal, "<3>"}
	case level >= slog.LevelWarn:
		return prefixWriter{journal, "<4>"}
	}
	return journal // unprefixed lines default to info priority
}

type prefixWriter struct {
	out    io.Writer
	prefix string
}

// Write emits all lines in a single write so that other output can't come between a prefix and its text.
func (w prefixWriter) Write(lines []byte) (int, error) {
	var prefixed []byte
	for line := range bytes.Lines(lines) {
		prefixed = append(prefixed, w.prefix...)
		prefixed = append(prefixed, line...)
	}

	if _, err := w.out.Write(prefixed); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// NewHandler returns a handler that writes each record to the journal with the priority that matches its level. The
// newHandler argument creates the underlying handlers that format the records.
func NewHandler(journal io.Writer, newHandler func(io.Writer) slog.Handler) slog.Handler {
	return handler{
		infos:    newHandler(journal),
		warnings: newHandler(WithPriority(journal, slog.LevelWarn)),
		errors:   newHandler(WithPriority(journal, slog.LevelError)),
	}
}

// handler delegates to one slog.Handler per priority, because a slog.Handler doesn't pass the level to its writer.
type handler struct{ infos, warnings, errors slog.Handler }

func (h handler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.infos.Enabled(ctx, level)
}

func (h handler) Handle(ctx context.Context, record slog.Record) error {
	switch {
	case record.Level >= slog.LevelError:
		return h.errors.Handle(ctx, record)
	case record.Level >= slog.LevelWarn:
		return h.warnings.Handle(ctx, record)
	}
	return h.infos.Handle(ctx, record)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.infos.WithAttrs(attrs), h.warnings.WithAttrs(attrs), h.errors.WithAttrs(attrs)}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.infos.WithGroup(name), h.warnings.WithGroup(name), h.errors.WithGroup(name)}
}
