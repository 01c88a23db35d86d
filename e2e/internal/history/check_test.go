package history

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const ttl = 10 * time.Second

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// at returns a request that was sent at the given second and took 100 ms.
func at(second float64, owner string, op Op, outcome Outcome) Request {
	return Request{Op: op, Key: "key", Owner: owner, TTL: ttl, Sent: seconds(second), Received: seconds(second + 0.1), Outcome: outcome}
}

func (r Request) showing(owner string, token int64, expires float64) Request {
	r.Lease = Lease{owner, token, seconds(expires)}
	return r
}

func (r Request) receivedAt(second float64) Request {
	r.Received = seconds(second)
	return r
}

func granted(second float64, owner string, token int64) Request {
	return at(second, owner, Acquire, OK).showing(owner, token, second+ttl.Seconds())
}

func renewed(second float64, owner string, token int64) Request {
	return at(second, owner, Renew, OK).showing(owner, token, second+ttl.Seconds())
}

func forced(second float64, token int64, outcome Outcome) Request {
	r := at(second, "", ForceRelease, outcome)
	r.IfMatch = token
	return r
}

func read(second float64) Request { return at(second, "", Read, OK) }

func counted(window, used int64, outcome Outcome) Request {
	return Request{Op: Count, Outcome: outcome, Quota: Quota{window, used}}
}

var first = granted(0, "a", 5)

func TestCheck_AcceptsCorrectHistories(t *testing.T) {
	for name, h := range map[string]History{
		"release":                 {first, at(1, "b", Acquire, Held).showing("a", 0, 10), at(2, "a", Release, OK), read(3), granted(4, "b", 6)},
		"expiry":                  {first, at(9, "a", Renew, Lost), read(10.5).showing("a", 5, 10), granted(11, "b", 6), at(12, "a", Release, Lost)},
		"force release":           {first, forced(1, 5, OK), granted(2, "b", 6), at(3, "a", Renew, Lost), forced(4, 5, Lost)},
		"second lease":            {first, granted(11, "b", 6), renewed(12, "b", 6), forced(13, 6, Unknown), read(14)},
		"expiry rounded down":     {first.showing("a", 5, 9.9995)},
		"late response":           {first.receivedAt(5), forced(1, 5, OK), granted(2, "b", 6)},
		"unknown, never applied":  {at(0, "a", Acquire, Unknown), granted(1, "b", 6)},
		"unknown, applied late":   {at(0, "a", Acquire, Unknown), read(1), read(3).showing("a", 5, 12), granted(4, "a", 5)},
		"unknown release":         {first, at(1, "a", Release, Unknown), read(2).showing("a", 5, 10), granted(3, "b", 6)},
		"unknown renewal":         {first, at(1, "a", Renew, Unknown), at(2, "a", Renew, NotApplied), read(4).showing("a", 5, 13)},
		"repeated renewal":        {first, at(1, "a", Renew, OK).showing("a", 5, 13).receivedAt(4), read(2).showing("a", 5, 11)},
		"quota in two minutes":    {counted(1, 1, OK), counted(1, 1, OverQuota), counted(2, 1, OK)},
		"quota with a lost reply": {counted(1, 1, OK), counted(0, 0, Unknown), counted(1, 3, OK)},
	} {
		if found := h.Check(); found != nil {
			t.Errorf("%s: got violations %v, want none", name, found)
		}
	}
}

func TestCheck_FindsViolations(t *testing.T) {
	for name, c := range map[string]struct {
		history History
		want    []Kind
	}{
		"two owners":               {History{first, granted(1, "b", 6)}, []Kind{SecondOwner, NotLinearizable}},
		"renewal forgotten":        {History{first, renewed(5, "a", 5), granted(12, "b", 6)}, []Kind{SecondOwner, NotLinearizable}},
		"two owners after unknown": {History{first, at(1, "b", Acquire, Unknown), granted(2, "b", 6)}, []Kind{SecondOwner, NotLinearizable}},
		"granted during grace":     {History{first, granted(10.5, "b", 6).receivedAt(12)}, []Kind{NotLinearizable}},
		"held too long":            {History{first, read(12).showing("a", 5, 10)}, []Kind{NotLinearizable}},
		"stale read":               {History{first, renewed(1, "a", 5), read(2).showing("a", 5, 10)}, []Kind{NotLinearizable}},
		"released lease is back":   {History{first, at(1, "a", Release, OK), read(2).showing("a", 5, 10)}, []Kind{NotLinearizable}},
		"displaced owner renews":   {History{first, forced(1, 5, OK), renewed(2, "a", 5)}, []Kind{NotLinearizable}},
		"released by a non-owner":  {History{first, at(1, "b", Release, OK)}, []Kind{NotLinearizable}},
		"seen, then gone":          {History{at(0, "a", Acquire, Unknown), read(1).showing("a", 5, 10), granted(2, "b", 6)}, []Kind{RolledBack}},
		"renewal refused":          {History{first, at(1, "a", Renew, Lost)}, []Kind{LeaseLost, NotLinearizable}},
		"renewal with a new token": {History{first, renewed(1, "a", 6)}, []Kind{LeaseLost, NotLinearizable}},
		"same token":               {History{first, granted(11, "b", 5)}, []Kind{TokenFell}},
		"lower token":              {History{first, granted(11, "b", 4)}, []Kind{TokenFell}},
		"acquire was applied":      {History{at(0, "a", Acquire, NotApplied), read(1).showing("a", 5, 10)}, []Kind{Applied, NotLinearizable}},
		"renewal was applied":      {History{first, at(1, "a", Renew, NotApplied), read(2).showing("a", 5, 11)}, []Kind{Applied}},
		"release was applied":      {History{first, at(1, "a", Release, NotApplied), read(2)}, []Kind{NotLinearizable}},
		"not counted":              {History{counted(1, 1, OK), counted(1, 1, OK)}, []Kind{QuotaExceeded}},
		"counted twice":            {History{counted(1, 1, OK), counted(0, 0, NotApplied), counted(1, 3, OK)}, []Kind{QuotaWasted}},
		"refused too early":        {History{counted(1, 1, OK), counted(1, 2, OverQuota)}, []Kind{QuotaWasted}},
	} {
		found := c.history.Check()
		if !slices.EqualFunc(found, c.want, func(v Violation, k Kind) bool { return v.Kind == k }) {
			t.Errorf("%s: got violations %v, want %q", name, found, c.want)
		}
	}
}

func TestDraw_ShowsTheRequests(t *testing.T) {
	path, second := filepath.Join(t.TempDir(), "key.html"), granted(1, "b", 6)
	if err := (History{first, second}).Draw("key", path); err != nil {
		t.Fatal(err)
	}
	if page, err := os.ReadFile(path); err != nil || !strings.Contains(string(page), second.String()) {
		t.Errorf("the diagram doesn't show request %v (read error: %v)", second, err)
	}
}
