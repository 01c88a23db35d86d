package eventcode

import (
	"testing"
	"time"
)

func TestConstants_MatchValuesInStoredEvents(t *testing.T) {
	for _, mark := range []struct{ got, released any }{
		{StatusClientLeft, 499},
		{Incomplete, "response_incomplete"},
		{PublicSuccesses, "successful public requests"},
		{OnlyInTheLog, "; the audit log has each of them"},
	} {
		if mark.got != mark.released {
			t.Errorf("a constant is now %#v, but stored events use %#v: change it back", mark.got, mark.released)
		}
	}
}

func TestHasFailed(t *testing.T) {
	for _, c := range []struct {
		status int
		code   string
		took   time.Duration
		want   bool
	}{
		{500, "", 0, true},
		{502, "bad_gateway", 0, true},
		{421, "", 0, true},
		{421, "refused_by_a_filter", 0, false},
		{404, "", LongWait, false},
		{499, "client_left", LongWait, true},
		{499, "client_left", LongWait - 1, false},
	} {
		if got := HasFailed(c.status, c.code, c.took); got != c.want {
			t.Errorf("HasFailed(%d, %q, %v) = %v, want %v", c.status, c.code, c.took, got, c.want)
		}
	}
}
