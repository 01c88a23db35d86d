package audit

import "testing"

func TestClass_OnlyANewOrEndedLeaseChangesOwnership(t *testing.T) {
	const now, earlier = "2026-07-20T14:00:01.000Z", "2026-07-20T14:00:00.999Z"
	for name, c := range map[string]struct {
		operation string
		status    int
		token     int64
		acquired  Timestamp
		want      Class
	}{
		"a new lease":                   {"acquire", 201, 7, now, Ownership},
		"the holder's repeated acquire": {"acquire", 201, 7, earlier, Renewal},
		"an immediate renewal":          {"renew", 200, 7, now, Renewal},
		"a refused acquire":             {"acquire", 409, 7, now, Unchanged},
		"a read":                        {"read", 200, 7, now, Unchanged},
		"a release":                     {"release", 204, 7, earlier, Ownership},
		"a force release":               {"force_release", 204, 7, earlier, Ownership},
		"a refused release":             {"release", 409, 7, earlier, Unchanged},
		"the release of a free lock":    {"release", 204, 0, "", Unchanged},
	} {
		e := Event{
			Operation: c.operation, Status: c.status, FencingToken: c.token,
			TTLSeconds: 30, AcquiredAt: c.acquired, ExpiresAt: "2026-07-20T14:00:31.000Z",
		}
		if got := e.Class(); got != c.want {
			t.Errorf("%s: got class %q, want %q", name, got, c.want)
		}
	}
}
