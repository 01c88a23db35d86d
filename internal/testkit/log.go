package testkit

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/asynclog"
)

// Log collects log output during a test. It's safe for concurrent use.
type Log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// CaptureLog collects what slog's default logger writes until the test ends.
func CaptureLog(t testing.TB) *Log {
	t.Helper()
	log := &Log{}
	previous := slog.Default()
	slog.SetDefault(log.Logger())
	t.Cleanup(func() { slog.SetDefault(previous) })
	return log
}

// Logger returns a logger that writes to l. A gateway calls it directly, so a test needn't wait for the lines.
func (l *Log) Logger() *slog.Logger { return asynclog.Direct(slog.NewTextHandler(l, nil)) }

func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Count returns the number of log lines that contain all the given strings.
func (l *Log) Count(texts ...string) (count int) {
	for record := range strings.Lines(l.String()) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(record, text) }) {
			count++
		}
	}
	return count
}
