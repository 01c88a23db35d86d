package logqueue

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// lineOf returns a line that fills a group.
func lineOf(letter string) []byte { return []byte(strings.Repeat(letter, groupBytes-1) + "\n") }

func TestQueue_DropsLowerPrioritiesFirst(t *testing.T) {
	log := testkit.CaptureLog(t)
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, nil)
		q.ReportLosses(func(l Loss) []byte { return fmt.Appendf(nil, "lost %d, %d of them low\n", l.Lines, l.Low) })
		q.Add([]byte("first\n"), Normal)
		synctest.Wait() // its write blocks

		for range maxGroups + 7 {
			q.Add(lineOf("l"), Low)
		}
		synctest.Wait()
		if err := q.Err(); err != nil || log.Count("can't keep up") != 1 {
			t.Errorf("after a flood of Low lines: got the error %v and the service log %s, want no error and one warning", err, log)
		}

		for range maxGroups + 2 {
			q.Add(lineOf("n"), Normal)
		}
		for range highReserve/groupBytes + 1 {
			q.Add(lineOf("h"), High)
		}
		close(out.reading)
		if err := q.Close(t.Context()); err != nil {
			t.Fatal(err)
		}

		for letter, want := range map[string]int{"l": maxGroups, "n": maxGroups, "h": highReserve / groupBytes} {
			if got := strings.Count(out.String(), string(lineOf(letter))); got != want {
				t.Errorf("lines of the priority %q: got %d, want %d", letter, got, want)
			}
		}
		if want := "first\nlost 10, 7 of them low\n"; !strings.HasPrefix(out.String(), want) || strings.Count(out.String(), "lost") != 1 {
			t.Errorf("the log begins with %.40q, want %q and no other report", out, want)
		}
	})
}

func TestQueue_ReportsEveryLossOfASlowLog(t *testing.T) {
	testkit.CaptureLog(t)
	synctest.Test(t, func(t *testing.T) {
		out := newSink()
		q := New("log", out, nil)
		var reports, reported int64
		q.ReportLosses(func(l Loss) []byte {
			reports++
			reported += l.Lines
			return []byte("lost\n")
		})

		for range maxGroups {
			q.Add(lineOf("l"), Low)
		}
		for range 25 { // every second, the log takes one line while three arrive
			for range 3 {
				q.Add(lineOf("l"), Low)
			}
			out.reading <- struct{}{}
			time.Sleep(time.Second)
		}
		close(out.reading)

		err := q.Close(t.Context())
		if err != nil || reports != 4 || reported == 0 || fmt.Sprint(reported) != fmt.Sprint(q.Lost()) {
			t.Errorf("got %d reports of %d lines and the error %v, want all %d lines in 4 reports: every 10 s and at the end", reports, reported, err, q.Lost())
		}
	})
}
