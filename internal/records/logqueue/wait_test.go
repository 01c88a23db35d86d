package logqueue

import (
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestWriteAndWait_ReturnsOnceItsLineIsWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, out := startQueue(t)
		began := time.Now()

		want := ""
		for range 3 { // after a write, the goroutine would normally pause
			q.Add([]byte("earlier\n"), Low)
			err := q.WriteAndWait([]byte("awaited\n"))
			if want += "earlier\nawaited\n"; err != nil || out.String() != want {
				t.Errorf("WriteAndWait returned %v while the log had %q; want no error, and %q", err, out, want)
			}
			synctest.Wait()
		}

		if took := time.Since(began); took != 0 {
			t.Errorf("three lines took %v, want no pause", took)
		}
	})
}

func TestWriteAndWait_SurvivesABriefFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		close(out.reading)
		out.space.Store(2)
		q := New("log", out, slog.New(slog.DiscardHandler))
		defer q.Close(t.Context()) //nolint:errcheck // everything is written by then

		time.AfterFunc(retryAfter/2, func() { out.space.Store(100) })
		if err := q.WriteAndWait([]byte("line\n")); err != nil || out.String() != "li\nline\n" {
			t.Errorf("WriteAndWait returned %v while the log had %q; want no error, and the whole line", err, out.String())
		}
	})
}

func TestWriteAndWait_FailsFastAfterATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, slog.New(slog.DiscardHandler))
		wantTimeout := func(line string, after time.Duration) {
			began := time.Now()
			if err := q.WriteAndWait([]byte(line)); !errors.Is(err, errStuck) || time.Since(began) != after {
				t.Errorf("%q: got %v after %v; want a stuck log after %v", line, err, time.Since(began), after)
			}
		}

		var callers sync.WaitGroup
		for range 3 { // the first line is being written, and the others wait in the queue
			callers.Go(func() { wantTimeout("late\n", LongestWait) })
			synctest.Wait()
		}
		callers.Wait()
		wantTimeout("refused\n", 0)

		close(out.reading)
		synctest.Wait()
		const want = "late\nlate\nlate\nagain\n"
		if err := q.WriteAndWait([]byte("again\n")); err != nil || out.String() != want {
			t.Errorf("after the recovery, WriteAndWait returned %v while the log had %q; want no error, and %q", err, out.String(), want)
		}

		if err := errors.Join(q.Close(t.Context()), q.WriteAndWait([]byte("closed\n"))); !errors.Is(err, errClosed) {
			t.Errorf("after Close: got %v, want %v", err, errClosed)
		}
	})
}

func TestWriteAndWait_FailsIfTheQueueIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, slog.New(slog.DiscardHandler))
		defer q.Close(t.Context()) //nolint:errcheck // the test drops a line on purpose

		for filler := make([]byte, groupBytes); q.Lost() == 0; synctest.Wait() {
			_, _ = q.Write(filler)
		}

		// The log recovers in time, but the awaited line never made it into the full queue.
		time.AfterFunc(LongestWait/2, func() { close(out.reading) })
		if err := q.WriteAndWait([]byte("awaited\n")); !errors.Is(err, errSlow) {
			t.Errorf("a line that doesn't fit into the queue: got the error %v, want %q", err, errSlow)
		}
	})
}
