package asynclog_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gofiber/fiber/v2/utils"

	"github.com/project-locks/gateway/internal/asynclog"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestWrap_KeepsOrderAndValuesWhileLoggerIsBlocked(t *testing.T) {
	out := testkit.NewGatedLog()
	log, queue := asynclog.Wrap(slog.New(slog.NewTextHandler(out, nil)))

	log.Info("first")
	buffer := []byte("/mine")
	log.With("a", 1).WithGroup("g").Warn("second", "path", utils.UnsafeString(buffer))
	copy(buffer, "/next")
	log.Debug("below the level")

	out.Open()
	testkit.Eventually(t, "two lines", func() bool { return out.Count() >= 2 })
	queue.Flush(time.Minute)

	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 2 || !strings.HasSuffix(lines[0], "msg=first") || !strings.HasSuffix(lines[1], "msg=second a=1 g.path=/mine") {
		t.Errorf("got %q, want first, then second with a=1 g.path=/mine", lines)
	}
}

func TestWrap_ReportsLinesDroppedFromFullQueue(t *testing.T) {
	const logged = 40_000
	out := testkit.NewGatedLog()
	log, _ := asynclog.Wrap(slog.New(slog.NewTextHandler(out, nil)))
	for range logged {
		log.Info("line")
	}

	out.Open()
	testkit.Eventually(t, "the report", func() bool { return strings.Contains(out.String(), "were dropped") })

	dropped := logged - out.Count("msg=line")
	if dropped == 0 || out.Count("were dropped", fmt.Sprintf("lines=%d\n", dropped)) != 1 {
		t.Errorf("%d of %d lines are missing: want more than 0, and one report with that number", dropped, logged)
	}
}

func TestFlush_WaitsOnlyWhileLoggerAdvances(t *testing.T) {
	for _, c := range []struct {
		name                  string
		eachCall, limit, want time.Duration
	}{
		{name: "slow logger", eachCall: 500 * time.Millisecond, limit: time.Minute, want: 5 * time.Second},
		{name: "slow logger and a short limit", eachCall: 500 * time.Millisecond, limit: 2 * time.Second, want: 2 * time.Second},
		{name: "stuck logger", eachCall: time.Hour, limit: time.Minute, want: time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var queue asynclog.Queue
				for range 10 {
					queue.Add(func() { time.Sleep(c.eachCall) })
				}

				start := time.Now()
				queue.Flush(c.limit)
				if got := time.Since(start).Round(100 * time.Millisecond); got != c.want {
					t.Errorf("Flush took %v, want %v", got, c.want)
				}
				time.Sleep(10 * c.eachCall) // the queue's goroutine must exit before the test does
			})
		})
	}
}
