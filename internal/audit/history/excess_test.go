package history_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
)

func TestFailureCounter_AllowsEachProject300AMinute(t *testing.T) {
	start := time.Now().Truncate(time.Minute)
	failures := func(project string, minute time.Duration, n int) []*audit.Entry {
		return historytest.Failures(audit.Forwarded, project, start.Add(minute*time.Minute), n)
	}
	refusals := historytest.Failures(audit.Unchanged, "a", start, 10)

	for name, c := range map[string]struct {
		entries []*audit.Entry
		excess  int
	}{
		"at the limit":          {failures("a", 0, 300), 0},
		"errors and refusals":   {slices.Concat(failures("a", 0, 300), refusals), 10},
		"two projects":          {slices.Concat(failures("a", 0, 301), failures("b", 0, 300)), 1},
		"without a project":     {failures("", 0, 302), 2},
		"a backlog":             {slices.Concat(failures("a", 0, 300), failures("a", 1, 300)), 0},
		"a late event":          {slices.Concat(failures("a", 1, 300), failures("b", 0, 1), failures("a", 1, 3)), 3},
		"the clock is set back": {slices.Concat(failures("a", 60, 300), failures("a", 0, 300)), 0},
		"fenced successes":      {historytest.Entries(audit.Forwarded, 400), 0},
	} {
		var counter history.FailureCounter
		excess := 0
		for _, e := range c.entries {
			if counter.Count(e) {
				excess++
			}
		}
		if excess != c.excess {
			t.Errorf("%s: got %d excess events, want %d", name, excess, c.excess)
		}
	}
}

// flakyServer is a server whose writes fail while err is set.
type flakyServer struct {
	*server
	err error
}

func (s *flakyServer) Add(ctx context.Context, added history.Segment, records []history.Record) error {
	if s.err != nil {
		return s.err
	}
	return s.server.Add(ctx, added, records)
}

func TestAppend_CountsARetriedFailureOnce(t *testing.T) {
	s := &flakyServer{server: newServer(1 << 30), err: errors.New("unavailable")}
	h := history.New(s, audit.Retention{})
	batch := historytest.Failures(audit.Forwarded, "a", time.Now(), 200)
	if h.Append(t.Context(), batch) == nil {
		t.Fatal("an append to an unavailable server succeeded")
	}

	s.err = nil
	historytest.Append(t, h, batch...)
	for name := range s.segments {
		if strings.Contains(name, "excess") {
			t.Errorf("200 errors, written on the second attempt: got the segment %s, want no excess", name)
		}
	}
}
