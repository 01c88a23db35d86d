package systemd

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
)

func TestJournal_PrefixesWarningsAndErrorsWithPriority(t *testing.T) {
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	var journal strings.Builder
	log := slog.New(NewHandler(&journal, func(out io.Writer) slog.Handler {
		return slog.NewTextHandler(out, &slog.HandlerOptions{ReplaceAttr: withoutTime})
	})).WithGroup("g").With("a", 1)

	log.Debug("hidden")
	log.Info("fine")
	log.Warn("odd")
	log.Error("bad")
	fmt.Fprint(WithPriority(&journal, slog.LevelError), "two\nlines\n")

	const want = "level=INFO msg=fine g.a=1\n<4>level=WARN msg=odd g.a=1\n<3>level=ERROR msg=bad g.a=1\n<3>two\n<3>lines\n"
	if journal.String() != want {
		t.Errorf("the journal got\n%swant\n%s", &journal, want)
	}
}
