package shares_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/transport/shares"
)

var seed = flag.Uint64("shares-seed", 1, "random seed for the scenarios of TestRule_GuaranteesHoldUnderRandomTraffic")

// subscribers is the group under which the checker counts subscriptions. Other groups are upstream indexes.
const subscribers = -1

// limit is the checker's independent record of one connection limit and its usage.
type limit struct {
	name         string
	size, usable int
	used         int
	byGroup      map[int]int
}

func (l *limit) space() shares.Space { return shares.Space{Size: l.size, Used: l.used} }

type request struct {
	entry            shares.Entry
	upstream, client int
	subscriber       netip.Addr // the client that the load balancer reports, if any
	group            int        // its upstream, or subscribers
	holds            []*limit   // the limits that it counts against
}

func (r *request) count(change int) {
	for _, l := range r.holds {
		l.used += change
		l.byGroup[r.group] += change
	}
}

// scenario is a gateway with random limits and traffic. Client 0 is a trusted load balancer. Upstreams 1 and 2 hang.
type scenario struct {
	*testing.T
	random *rand.Rand

	tally     *shares.Tally
	upstreams []*shares.Group

	listener, descriptors *limit
	addresses             [3]*limit
	open                  []*request
}

func newScenario(t *testing.T, files, upstreams int) *scenario {
	s := &scenario{T: t}
	for range upstreams {
		s.upstreams = append(s.upstreams, &shares.Group{})
	}

	ofListener := func(name string, size int) *limit {
		return &limit{name: name, size: size, usable: size - (size+15)/16, byGroup: map[int]int{}}
	}

	s.listener = ofListener("the listener", min(files/2, 16384))
	for i := range s.addresses {
		s.addresses[i] = ofListener("an address's share", s.listener.size*3/4)
	}

	left := files - s.listener.size*17/16 - files/32 - 96
	s.descriptors = &limit{name: "the descriptors", usable: left, byGroup: map[int]int{}}
	s.tally = shares.NewTally(left)
	return s
}

func (s *scenario) upstreamOf(r *request) shares.Upstream {
	return shares.Upstream{Group: s.upstreams[r.upstream], AllGroups: s.upstreams}
}

func (s *scenario) pressureOn(r *request) shares.Pressure {
	p := shares.Pressure{Listener: s.listener.space(), Subscriber: r.subscriber}
	if r.client != 0 {
		p.Client = netip.MustParseAddr(fmt.Sprint("192.0.2.", r.client))
		p.Address = s.addresses[r.client].space()
	}
	return p
}

// arrive simulates a new request until it's queued or sent, and reports whether it got that far.
func (s *scenario) arrive(r *request, hasSlot bool) bool {
	r.holds = []*limit{s.listener}
	if r.client != 0 {
		r.holds = append(r.holds, s.addresses[r.client])
	}
	r.count(1)

	var verdict shares.Verdict
	r.entry, verdict = s.tally.Enter(s.upstreamOf(r), r.group == subscribers, s.pressureOn(r))
	if !s.check(r, verdict, shares.Run, r.holds...) {
		return false
	}

	if hasSlot {
		return s.send(r)
	}
	return s.check(r, r.entry.Queue(s.upstreamOf(r), s.pressureOn(r)), shares.Wait)
}

func (s *scenario) send(r *request) bool {
	r.count(-1)
	r.holds = append(r.holds, s.descriptors)
	r.count(1)
	return s.check(r, r.entry.Send(s.upstreamOf(r)), shares.Run, s.descriptors)
}

// advance simulates the next event of an open request and reports whether it stays open.
func (s *scenario) advance(r *request) bool {
	switch hangs := r.upstream == 1 || r.upstream == 2; {
	case !slices.Contains(r.holds, s.descriptors):
		return s.send(r)
	case hangs || r.group == subscribers:
		return s.random.IntN(20) > 0
	case s.random.IntN(4) > 0:
		return false
	}

	r.count(-1)
	r.group = subscribers
	r.count(1)
	return s.check(r, r.entry.Subscribe(s.upstreamOf(r), s.pressureOn(r)), shares.Run, r.holds...)
}

func (r *request) end() {
	r.entry.Leave()
	r.count(-1)
}

// check verifies that a verdict keeps the guarantees for the given limits, and reports whether the request proceeds.
func (s *scenario) check(r *request, got shares.Verdict, wanted shares.Action, limits ...*limit) bool {
	if got.Action != wanted {
		s.checkRejection(r, got, wanted)
		return false
	}

	for _, l := range limits {
		isInLastEighth := len(s.upstreams) > 1 && l.used > l.usable-l.usable/8
		if isInLastEighth && r.group == subscribers {
			s.Fatalf("a subscription got connection %d of %s, want none in the last eighth of %d", l.used, l.name, l.usable)
		}
		if l.used > l.usable {
			s.Fatalf("forwarded requests have %d of %s, want at most %d", l.used, l.name, l.usable)
		}
		if n := l.byGroup[subscribers]; 4*n > 3*l.usable {
			s.Fatalf("subscriptions have %d of %s, want at most three quarters of %d", n, l.name, l.usable)
		}
	}
	return true
}

func (s *scenario) checkRejection(r *request, got shares.Verdict, wanted shares.Action) {
	if r.group == subscribers {
		return
	}

	l := [...]*limit{shares.Listener: s.listener, shares.Descriptors: s.descriptors, shares.Address: s.addresses[r.client]}[got.Limit]
	if own, minimum := l.byGroup[r.group], l.usable/8/len(s.upstreams); own <= minimum {
		s.Fatalf("request number %d of upstream %d got %+v, want a minimum of %d of %s", own, r.upstream, got, minimum, l.name)
	}
	if own, spare := l.byGroup[r.group], s.spare(l); wanted == shares.Run && own <= 7*spare {
		s.Fatalf("request number %d of upstream %d got %+v, want one of the %d that are spare of %s", own, r.upstream, got, spare, l.name)
	}
	if len(s.upstreams) == 1 && wanted == shares.Run && l.used <= l.usable {
		s.Fatalf("the only upstream got %+v at %d of %s, want it to get %d", got, l.used, l.name, l.usable)
	}
}

// spare returns how many of a limit's connections would be free if every upstream used its minimum.
func (s *scenario) spare(l *limit) int {
	spare := l.usable - l.byGroup[subscribers]
	for upstream := range s.upstreams {
		spare -= max(l.byGroup[upstream], l.usable/8/len(s.upstreams))
	}
	return spare
}

// fill sends up to n copies of a request and leaves them open. It returns how many were admitted.
func (s *scenario) fill(like request, n int) int {
	for sent := range n {
		r := like
		fits := s.arrive(&r, true)
		s.keepIf(&r, fits)
		if !fits {
			return sent
		}
	}
	return n
}

// surge simulates enough traffic to fill the listener. Most requests share one client, upstream and request kind.
func (s *scenario) surge() {
	mostly := func(values int) func() int {
		usual := s.random.IntN(values)
		return func() int {
			if s.random.IntN(50) == 0 {
				return s.random.IntN(values)
			}
			return usual
		}
	}
	client, upstream, kind, slot := mostly(len(s.addresses)), mostly(len(s.upstreams)), mostly(2), mostly(3)

	for range s.listener.size {
		r := &request{upstream: upstream(), client: client()}
		r.group = []int{r.upstream, subscribers}[kind()]
		s.keepIf(r, s.arrive(r, slot() > 0))
	}

	open := s.open
	s.open = nil
	for _, r := range open {
		s.keepIf(r, s.advance(r))
	}
}

func (s *scenario) keepIf(r *request, staysOpen bool) {
	if staysOpen {
		s.open = append(s.open, r)
	} else {
		r.end()
	}
}

func TestRule_GuaranteesHoldUnderRandomTraffic(t *testing.T) {
	for i := range uint64(64) {
		random := rand.New(rand.NewPCG(*seed, i))
		files := []int{1024, 1024 + random.IntN(4096)}[i%2]
		if i < 2 { // the listener is the lowest limit only with many files
			files = 65536
		}
		upstreams := 1 + random.IntN(8)

		t.Run(fmt.Sprintf("%d files and %d upstreams", files, upstreams), func(t *testing.T) {
			s := newScenario(t, files, upstreams)
			s.random = random
			for range 6 {
				s.surge()
			}
		})
	}
}

func TestRule_LimitsMatchTheManual(t *testing.T) {
	for _, c := range []struct{ files, client, subscriptions, all int }{
		{files: 1024, client: 0, subscriptions: 264, all: 352},
		{files: 1024, client: 1, subscriptions: 264, all: 352},
		{files: 4096, client: 0, subscriptions: 1272, all: 1696},
		{files: 4096, client: 1, subscriptions: 1080, all: 1440},
		{files: 65536, client: 0, subscriptions: 11520, all: 15360},
		{files: 65536, client: 1, subscriptions: 8640, all: 11520},
	} {
		t.Run(fmt.Sprintf("%d files, client %d", c.files, c.client), func(t *testing.T) {
			s := newScenario(t, c.files, 1)
			subscriptions := s.fill(request{client: c.client, group: subscribers}, c.files)
			all := subscriptions + s.fill(request{client: c.client}, c.files)
			if subscriptions != c.subscriptions || all != c.all {
				t.Errorf("%d subscriptions fit, and %d requests including those; want %+v", subscriptions, all, c)
			}
		})
	}
}

func TestRule_HealthyUpstreamCanExceedItsMinimumWhileOthersHang(t *testing.T) {
	const files = 1024
	for _, c := range []struct {
		name                                    string
		upstreams, hung, streams, subscriptions int
	}{
		{name: "one of two hangs", upstreams: 2, hung: 1, streams: 30, subscriptions: 0},
		{name: "one of two hangs, many streams", upstreams: 2, hung: 1, streams: 150, subscriptions: 0},
		{name: "one of two hangs, many subscriptions", upstreams: 2, hung: 1, streams: 30, subscriptions: 264},
		{name: "one of three hangs", upstreams: 3, hung: 1, streams: 120, subscriptions: 0},
		{name: "two of three hang", upstreams: 3, hung: 2, streams: 30, subscriptions: 0},
		{name: "one of eight hangs", upstreams: 8, hung: 1, streams: 45, subscriptions: 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScenario(t, files, c.upstreams)
			s.fill(request{group: subscribers}, c.subscriptions)
			s.fill(request{}, c.streams)
			for i := range files {
				hung := 1 + i%c.hung
				s.fill(request{upstream: hung, group: hung}, 1)
			}

			if s.fill(request{}, 1) == 0 {
				t.Errorf("%+v: the working upstream's next request was rejected, want it to run alongside its streams", c)
			}
		})
	}
}

func TestRule_ClientsBehindAProxyShareTheSubscriptions(t *testing.T) {
	const files = 4096 // for 1,272 subscriptions
	s := newScenario(t, files, 1)
	for i, want := range []int{954, 239, 60} {
		client := netip.MustParseAddr(fmt.Sprint("198.51.100.", i))
		if got := s.fill(request{group: subscribers, subscriber: client}, files); got != want {
			t.Errorf("client %d got %d subscriptions, want %d, which is three quarters of what was left", i+1, got, want)
		}
	}
}

func TestTally_RequestCountsAgainstItsCurrentUpstream(t *testing.T) {
	tally := shares.NewTally(16)
	both := []*shares.Group{{}, {}}
	old := shares.Upstream{Group: both[0], AllGroups: both}
	current := shares.Upstream{Group: both[1], AllGroups: both}
	moved, _ := tally.Enter(old, false, shares.Pressure{})
	moved.Send(current)

	scarce := shares.Pressure{Listener: shares.Space{Size: 32, Used: 30}} // each upstream is guaranteed one connection
	_, atOld := tally.Enter(old, false, scarce)
	_, atCurrent := tally.Enter(current, false, scarce)
	if atOld.Action != shares.Run || atCurrent.Reason != shares.KeptForUpstreams {
		t.Errorf("after a request has moved, its old upstream got %+v, and its new one %+v; want only the new one rejected", atOld, atCurrent)
	}
}
