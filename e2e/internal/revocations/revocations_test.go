package revocations

import (
	"slices"
	"testing"
	"time"
)

const second = time.Second

// passAt returns a request that gateway 1 served with a key that was revoked at second 5.
func passAt(sent, started time.Duration) []Pass {
	at := Process{Gateway: 1, Name: "host-1", Started: started}
	return []Pass{{Ending: Ending{Confirmed: 5 * second}, At: at, Sent: sent, Received: sent + 1}}
}

func lookAt(gateway int, sent time.Duration, critical ...string) Look {
	return Look{Gateway: gateway, Sent: sent, Received: sent + 1, Critical: critical}
}

// readAt returns a reading of the bill from gateway 1.
func readAt(sent time.Duration, number int, plan string) []Reading {
	return []Reading{{At: Process{Gateway: 1}, Sent: sent, Received: sent + 1, Number: number, Plan: plan}}
}

func TestCheck_ClassifiesKeyUseNoticesAndBills(t *testing.T) {
	late := passAt(20*second, 0)
	oldBill := readAt(20*second, 1, "free")
	failedBill := []Reading{{Sent: 20 * second, Failed: true}}
	down := []Look{lookAt(1, 19*second, "down")}

	for name, c := range map[string]struct {
		history History
		want    []Kind
	}{
		"key accepted before the deadline": {History{Passes: passAt(14*second, 0)}, nil},
		"key accepted just after startup":  {History{Passes: passAt(20*second, 15*second)}, nil},
		"accepted late, no notice":         {History{Passes: late, Looks: []Look{lookAt(1, 19*second), lookAt(1, 21*second)}}, []Kind{Unnoticed}},
		"accepted late, with a notice":     {History{Passes: late, Looks: []Look{lookAt(1, 19*second), lookAt(1, 21*second, "down")}}, nil},
		"accepted late, status is down":    {History{Passes: late, Looks: []Look{{Gateway: 1, Sent: 19 * second, Received: 22 * second, Unanswered: true}}}, nil},
		"accepted late, named by a peer":   {History{Passes: late, Looks: []Look{lookAt(0, 19*second, "down (at host-1)")}}, nil},
		"accepted late, unrelated notice":  {History{Passes: late, Looks: []Look{lookAt(0, 19*second, "down")}}, []Kind{Unnoticed}},
		"accepted late, notice has ended":  {History{Passes: late, Looks: []Look{lookAt(1, 18*second, "down"), lookAt(1, 19*second)}}, []Kind{Unnoticed}},
		"accepted late, notice too late":   {History{Passes: late, Looks: []Look{lookAt(1, 21*second), lookAt(1, 22*second, "down")}}, []Kind{Unnoticed}},
		"loss notice after a loss":         {History{Looks: []Look{lookAt(0, second, Lacks)}, HasLoss: true}, nil},
		"loss notice without a loss":       {History{Looks: []Look{lookAt(0, second, Lacks)}}, []Kind{FalseAlarm}},
		"key accepted after the repair":    {History{Passes: passAt(61*second, 60*second)}, []Kind{NotMended}},
		"a notice after the repair":        {History{Looks: []Look{lookAt(0, 61*second, "down")}}, []Kind{NotMended}},
		"a holder's renewal is refused":    {History{Refusals: []Refusal{{Status: 401}}}, []Kind{LockLost}},

		"a current bill":                    {History{Readings: readAt(20*second, 2, "pro")}, nil},
		"a stale bill before the deadline":  {History{Readings: readAt(14*second, 1, "free")}, nil},
		"a stale bill":                      {History{Readings: oldBill}, []Kind{Outdated}},
		"a bill with the wrong plan":        {History{Readings: readAt(20*second, 2, "free")}, []Kind{Outdated}},
		"a stale bill after a noticed loss": {History{Readings: oldBill, Looks: down, HasLoss: true}, nil},
		"a stale bill after a silent loss":  {History{Readings: oldBill, HasLoss: true}, []Kind{Outdated}},
		"a stale bill without a loss":       {History{Readings: oldBill, Looks: down}, []Kind{Outdated}},
		"a bill that fails in an outage":    {History{Readings: failedBill}, nil},
		"a bill that fails for no reason":   {History{Readings: failedBill, Readable: second}, []Kind{Unreadable}},
	} {
		c.history.Limit = 10 * second
		c.history.Repaired = time.Minute
		c.history.Upgrades = []Upgrade{{Number: 1, Plan: "free"}, {Number: 2, Plan: "pro", Confirmed: 5 * second}}

		var got []Kind
		for _, v := range c.history.Check() {
			got = append(got, v.Kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got violations %q, want %q", name, got, c.want)
		}
	}
}
