package systemd

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestIsJournal_RequiresExactJournalStreamMatch(t *testing.T) {
	file, err := os.Open("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close() //nolint:errcheck // opened read-only
	own, err := exec.CommandContext(t.Context(), "stat", "--printf=%d:%i", "doc.go").Output()
	if err != nil {
		t.Fatal(err)
	}

	for stream, want := range map[string]bool{string(own): true, string(own) + "0": false, "": false} {
		if got := IsJournal(file, stream); got != want {
			t.Errorf("the file %s with JOURNAL_STREAM=%s: got %t, want %t", own, stream, got, want)
		}
	}
}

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
