package testkit

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Log is the service log of a test, safe to read while it's written.
type Log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// CaptureLog collects what slog's default logger writes until the test ends.
func CaptureLog(t testing.TB) *Log {
	t.Helper()
	log := &Log{}
	previous := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(log, nil)))
	t.Cleanup(func() { slog.SetDefault(previous) })
	return log
}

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

// Count returns the number of records that contain all of the texts.
func (l *Log) Count(texts ...string) (count int) {
	for record := range strings.Lines(l.String()) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(record, text) }) {
			count++
		}
	}
	return count
}
