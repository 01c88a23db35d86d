package usage

import (
	"slices"
	"testing"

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
