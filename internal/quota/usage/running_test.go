package usage

import (
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestRunningOnlyIn_ListsGatewaysStillUsingOtherStore(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		want := func(when string, own lists.Storage, want ...string) {
			t.Helper()
			if got, err := RunningOnlyIn(t.Context(), s.lists, own); err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %q, %v; want %q", when, got, err, want)
			}
		}
		own := newServer(t)

		s.forget(s.gateway())
		sleep(2 * silentAge)
		s.serve(1)
		want("after a crash and a stop", own.lists)

		s.gateway()
		want("while a gateway runs", own.lists, "g3")
		want("if both are the same server", s.lists)

		s.copyTo(own)
		sleep(heartbeatInterval)
		want("if the gateway keeps running after a copy", own.lists, "g3")
	})
}

func TestRunningDuringCopy_ListsEachRunningGatewayOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, live *server) {
		backup := newServer(t)
		want := func(when string, want ...string) {
			t.Helper()
			inBackup, inRestore := RunningDuringCopy(t.Context(), live.lists, backup.lists), RunningDuringCopy(t.Context(), backup.lists, live.lists)
			if !slices.Equal(inBackup, want) || !slices.Equal(inRestore, want) {
				t.Errorf("%s: got %q for a backup and %q for a restore, want %q", when, inBackup, inRestore, want)
			}
		}

		m := live.gateway()
		want("while a gateway runs", "g1")
		live.copyTo(backup)
		want("once its heartbeat has been copied", "g1")

		sleep(time.Second)
		m.Close(t.Context())
		live.forget(m)
		want("after a clean stop")

		live.forget(live.gateway())
		want("right after a crash", "g2")
		sleep(silentAge + time.Second)
		want("long after a crash")
	})
}
