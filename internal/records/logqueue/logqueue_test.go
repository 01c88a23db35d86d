package logqueue

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// maxGroups is how many full groups fit in the queue.
const maxGroups = maxBytes / groupBytes

// sink is a fake log file. Writes block until the reading channel is closed, and fail once space runs out.
type sink struct {
	bytes.Buffer
	reading chan struct{}
	writes  int
	largest int
	space   atomic.Int64
}

func newSink() *sink {
	s := &sink{reading: make(chan struct{})}
	s.space.Store(1 << 40)
	return s
}

func (s *sink) Write(p []byte) (int, error) {
	<-s.reading
	s.writes++
	s.largest = max(s.largest, len(p))
	n, _ := s.Buffer.Write(p[:min(len(p), int(s.space.Load()))])
	if s.space.Add(-int64(n)); n < len(p) {
		return n, errors.New("disk full")
	}
	return n, nil
}

func TestQueue_WritesLinesInGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, nil)
		var want strings.Builder
		for n := range 10_000 {
			line := fmt.Sprintf("line %d\n", n)
			want.WriteString(line)
			if _, err := q.Write([]byte(line)); err != nil {
				t.Fatal(err)
			}
		}
		close(out.reading) // if unblocked earlier, the queue might write each line separately
		err := q.Close(t.Context())
		want.WriteString("after Close\n")
		_, _ = q.Write([]byte("after Close\n"))
		if err != nil || out.String() != want.String() {
			t.Errorf("the log has %d bytes, want all %d in order; Close returned %v", out.Len(), want.Len(), err)
		}
		if out.largest > groupBytes || out.writes > want.Len()/groupBytes+3 {
			t.Errorf("got %d writes of up to %d bytes, want at most %d of up to %d", out.writes, out.largest, want.Len()/groupBytes+3, groupBytes)
		}
	})
}

func TestQueue_DropsLinesInsteadOfBlockingOnAStuckLog(t *testing.T) {
	log := testkit.CaptureLog(t)
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, nil)
		line := make([]byte, groupBytes)
		_, _ = q.Write(line)
		time.Sleep(stuckAfter + time.Second)
		if err := q.Err(); !errors.Is(err, errStuck) {
			t.Errorf("after a write was stuck for %v: got the error %v, want errStuck", stuckAfter, err)
		}
		began := time.Now()
		for range maxGroups + 10 { // one group is being written
			_, _ = q.Write(line)
		}
		if time.Now() != began || q.Lost() != 10 {
			t.Errorf("overfilling the queue took %v and lost %d lines, want no wait and 10 lost", time.Since(began), q.Lost())
		}
		close(out.reading)
		synctest.Wait()
		if err := q.Err(); err != nil {
			t.Errorf("after the log was unblocked: got the error %v, want none", err)
		}
		if err := q.Close(t.Context()); err != nil || out.Len() != (maxGroups+1)*groupBytes {
			t.Errorf("after Close: got %d bytes and the error %v, want %d and no error", out.Len(), err, (maxGroups+1)*groupBytes)
		}
		synctest.Wait()
		if log.Count("can't be written") != 1 || log.Count("recovered", "=10") != 1 {
			t.Errorf("the service log has %s; want one failure, and one recovery with 10 lost lines", log)
		}
	})
}

func TestQueue_TornLineIsWrittenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		out.space.Store(12)
		close(out.reading)
		q := New("log", out, nil)
		for _, line := range []string{"{\"line\":1}\n", "{\"line\":2}\n", "{\"line\":3}\n"} {
			_, _ = q.Write([]byte(line))
		}
		time.Sleep(10 * retryAfter) // the disk stays full
		if q.Err() == nil {
			t.Error("with a full disk: Err returned nil, want an error")
		}
		out.space.Store(100)
		time.Sleep(retryAfter)
		if err := q.Close(t.Context()); err != nil {
			t.Error(err)
		}
		if got, want := out.String(), "{\"line\":1}\n{\n{\"line\":2}\n{\"line\":3}\n"; got != want {
			t.Errorf("after space was freed: the log has %q, want %q", got, want)
		}
	})
}

func TestQueue_CloseTimesOutOnAStuckLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, nil)
		_, _ = q.Write([]byte("line\n"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		began := time.Now()
		if err := q.Close(ctx); err == nil || time.Since(began) != time.Minute+closeTime {
			t.Errorf("Close took %v and returned %v, want an error after %v", time.Since(began), err, time.Minute+closeTime)
		}
		close(out.reading)
		<-q.done
	})
}

// startQueue returns a queue whose log never blocks.
func startQueue(t *testing.T) (*Queue, *testkit.Log) {
	out := &testkit.Log{}
	q := New("log", out, nil)
	t.Cleanup(func() { _ = q.Close(context.Background()) })
	return q, out
}

// wantAfter sleeps for wait and then checks the entire log.
func wantAfter(t *testing.T, wait time.Duration, out *testkit.Log, want string) {
	t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	if got := out.String(); got != want {
		t.Errorf("after another %v, the log has %q, want %q", wait, got, want)
	}
}

func TestLowLines_BuffersLinesForALimitedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, out := startQueue(t)
		written := ""
		for range 3 {
			q.Add([]byte("first\n"), Low)
			wantAfter(t, maxDelay-time.Millisecond, out, written)

			q.Add([]byte("second\n"), Low) // doesn't extend the delay
			written += "first\nsecond\n"
			wantAfter(t, time.Millisecond, out, written)
		}
	})
}

func TestLowLines_UrgentLineFlushesBufferedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, out := startQueue(t)
		q.Add([]byte("1\n"), Low)
		wantAfter(t, time.Millisecond, out, "")
		_, _ = q.Write([]byte("2\n"))
		wantAfter(t, 0, out, "1\n2\n")

		// Right after a write, an urgent line waits only for batchPause.
		q.Add([]byte("3\n"), Low)
		_, _ = q.Write([]byte("4\n"))
		wantAfter(t, batchPause, out, "1\n2\n3\n4\n")
	})
}

func TestLowLines_BurstFlushesEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New("log", io.Discard, nil)
		defer q.Close(t.Context()) //nolint:errcheck // can't fail without a file

		// Write more within maxDelay than the queue can hold.
		for range 2 * maxGroups {
			q.Add(make([]byte, groupBytes), Low)
			if err := q.Err(); err != nil {
				t.Fatalf("a burst to a working log: %v, want no error", err)
			}
			time.Sleep(maxDelay / (2 * maxGroups))
		}
	})
}

func TestQueue_CloseFlushesImmediately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, out := startQueue(t)
		_, _ = q.Write([]byte("1\n"))
		synctest.Wait()
		q.Add([]byte("2\n"), Low)

		began := time.Now()
		err := q.Close(t.Context())
		if took := time.Since(began); err != nil || took != 0 || out.String() != "1\n2\n" {
			t.Errorf("Close took %v, with the error %v and the log %q; want both lines immediately", took, err, out)
		}
	})
}

func BenchmarkQueue(b *testing.B) {
	out := newSink()
	close(out.reading)
	q := New("log", out, nil)
	line := make([]byte, 450)
	b.ReportAllocs()
	for b.Loop() {
		_, _ = q.Write(line)
	}
}
