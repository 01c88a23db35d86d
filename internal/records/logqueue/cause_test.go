package logqueue

import (
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

// slowSink takes a moment for each write, so that its retries don't coincide with the queue's timers.
type slowSink struct{ *sink }

func (s slowSink) Write(p []byte) (int, error) {
	time.Sleep(retryAfter / 5)
	return s.sink.Write(p)
}

// The error matters because "gateway status" bases its advice on it.
func TestQueue_ReportsTheWriteErrorWhileRetrying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		out.space.Store(0)
		close(out.reading)
		q := New("log", slowSink{out}, slog.New(slog.DiscardHandler))
		_, _ = q.Write([]byte("line\n"))

		time.Sleep(stuckAfter + time.Millisecond)
		if got := fmt.Sprint(q.Err()); got != "disk full" {
			t.Errorf("after %v of failed writes, the error is %q, want \"disk full\"", stuckAfter, got)
		}

		out.space.Store(100)
		if err := q.Close(t.Context()); err != nil || q.Err() != nil {
			t.Errorf("with space on the disk, Close gave %v and Err %v, want no errors", err, q.Err())
		}
	})
}
