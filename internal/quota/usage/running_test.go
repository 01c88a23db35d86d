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

func TestRunningDuringCopy_ListsEachGatewayWhereItRuns(t *testing.T) {
	inBubble(t, func(t *testing.T, live *server) {
		want := func(when string, from, to *server, wantSource, wantTarget []string) {
			t.Helper()
			inSource, inTarget := RunningDuringCopy(t.Context(), from.lists, to.lists)
			if !slices.Equal(inSource, wantSource) || !slices.Equal(inTarget, wantTarget) {
				t.Errorf("%s: got %q in the source and %q in the target, want %q and %q", when, inSource, inTarget, wantSource, wantTarget)
			}
		}
		backup, running := newServer(t), []string{"g1"}

		m := live.gateway()
		want("while a gateway uses the source", live, backup, running, nil)
		want("while a gateway uses the target", backup, live, nil, running)

		live.copyTo(backup)
		want("when that copy is repeated", live, backup, running, nil)

		sleep(time.Second)
		m.Close(t.Context())
		live.forget(m)
		want("when it's repeated after a clean stop", live, backup, nil, nil)
		want("when it's restored after a clean stop", backup, live, nil, nil)

		live.forget(live.gateway())
		sleep(silentAge + time.Second)
		want("long after a crash", live, backup, nil, nil)
	})
}
