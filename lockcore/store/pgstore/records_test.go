package pgstore

import (
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

func TestScope_ReadsEachLeaseAndWaitQueueOnce(t *testing.T) {
	var s scope
	for _, project := range []uuid.UUID{{1}, {2}} {
		for _, key := range []string{"a", "b", "a"} {
			poll := acquire(key, uuid.New())
			poll.Poll.Gateway = 1
			s.add(ratelimit.Charge{Project: project}, poll)
		}
	}

	for name, rows := range map[string]columns{"leases": s.locks.rows, "wait queues": s.lines.rows} {
		if got, want := rows[1].FlatArray, []any{"a", "b", "a", "b"}; !slices.Equal(got, want) {
			t.Errorf("two projects each polled for a, b and a: the scope reads the %s %q, want %q", name, got, want)
		}
	}
}
