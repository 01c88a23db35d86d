package ipcounts

import (
	"net/netip"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestSet_KeepsTheMostRecentlyUsedCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Set
		busy, idle := Key{Address: netip.IPv6Loopback()}, Key{Address: netip.IPv4Unspecified()}
		s.Take(busy, 1)
		s.Take(idle, 1)

		for i := range Max {
			s.Take(Key{Route: strconv.Itoa(i)}, 1)
			if i == Max/2 {
				s.Take(busy, 1) // a refused request also counts as recent use
			}
		}

		_, busyGetsIn := s.Take(busy, 1)
		_, idleGetsIn := s.Take(idle, 1)
		if busyGetsIn || !idleGetsIn {
			t.Errorf("after a flood: got busy address admitted=%v and idle address admitted=%v, want false and true (only the idle counter evicted)", busyGetsIn, idleGetsIn)
		}
	})
}

func TestSet_LateReturnDoesNotCreditNextMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Set
		late, _ := s.Take(Key{}, 1)
		time.Sleep(time.Minute)
		s.Take(Key{}, 1)

		s.Return(Key{}, late)
		if _, isAdmitted := s.Take(Key{}, 1); isAdmitted {
			t.Error("after returning a request from the previous minute, this minute admitted two requests, want one")
		}
	})
}
