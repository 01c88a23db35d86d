package traffic

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// These tests pin the voting rule's thresholds. Package request tests complete scenarios through real admission.

// letters maps each letter in a test case to the requests that a customer sends between two checks.
var letters = map[byte]struct {
	good, bad int
	request   Request // template for the bad requests
}{
	'.': {},
	'g': {good: 20},
	'F': {0, 20, Request{ForRoute: Failed}},
	'f': {0, 1, Request{ForRoute: Failed}},
	'M': {19, 20, Request{ForRoute: Failed}},  // most fail
	'H': {20, 20, Request{ForRoute: Failed}},  // half of them fail
	'L': {0, 20, Request{ForRoute: Doubtful}}, // all clients disconnect immediately
	'l': {1, 20, Request{ForRoute: Doubtful}}, // all but one disconnect immediately
	'e': {0, 1, Request{ForRoute: Doubtful}},  // a single client disconnects early
	'P': {0, 20, Request{ForRoute: Failed, HidesCustomer: true}},
	'R': {0, 20, Request{ForAdmission: Doubtful}},
	'r': {1, 20, Request{ForAdmission: Doubtful}},
}

func send(m *Monitor, project uuid.UUID, letter byte) { sendTo(m, defaultRoute, project, letter) }

func sendTo(m *Monitor, route string, project uuid.UUID, letter byte) {
	sent := letters[letter]
	for range sent.good {
		m.Note(&Request{Project: project, Credential: project[:], Route: route, ForRoute: Good, ForAdmission: Good})
	}

	bad := sent.request
	bad.Project = project
	bad.Route = route
	bad.Credential = project[:]
	bad.Cause.Status = http.StatusBadGateway
	for range sent.bad {
		m.Note(&bad)
	}
}

// Each character in a test case stands for one check. In want, ! means that a problem is reported.
func TestVotes_RaiseAndClearProblems(t *testing.T) {
	silence := strings.Repeat(".", voteTTL)
	for name, c := range map[string]struct {
		customers []string
		anonymous string
		want      string
	}{
		"a lasting outage":              {customers: []string{"gFFFFFgg"}, want: "....!!!."},
		"most requests fail":            {customers: []string{"gMMMM"}, want: "....!"},
		"half of the requests fail":     {customers: []string{"gHHHH"}, want: "....."},
		"all clients disconnect":        {customers: []string{"gLLLL"}, want: "....!"},
		"nearly all clients disconnect": {customers: []string{"gllll"}, want: "....."},
		"a burst, and then silence":     {customers: []string{"gFFF......"}, want: ".........."},
		"two short outages":             {customers: []string{"FFFgFFFg"}, want: "........"},
		"two bursts":                    {customers: []string{"F.....F"}, want: "......!"},
		"two bursts, far apart":         {customers: []string{"F" + silence + "F"}, want: "." + silence + "."},
		"one request per check":         {customers: []string{"fff.ffffffff"}, want: "...........!"},
		"an API that keeps crashing":    {customers: []string{"FFgFFgFFgFFgFFgFFgFgg"}, want: "...............!!!!!."},
		"an API that crashes less":      {customers: []string{"FgFgFgFgFgFgFgFgFgFgFgF"}, want: "......................."},
		"silence during a problem":      {customers: []string{"FFFF" + silence + "."}, want: "..." + strings.Repeat("!", voteTTL+1) + "."},

		"half of the customers":        {customers: []string{"FFFF", "gggg"}, want: "...."},
		"one fails on a quiet route":   {customers: []string{"g..........", "g..........", ".......FFFF"}, want: "..........."},
		"two of the latest three fail": {customers: []string{"g.........", "g.........", "g.........", "...FFFFFFF", "...FFFFFFF"}, want: ".........!"},
		"only anonymous requests fail": {customers: []string{"g...."}, anonymous: "FFFFF", want: "....."},
		"all traffic is anonymous":     {anonymous: "FFFF", want: "...!"},
		"preflights fail":              {customers: []string{"gf....gg"}, anonymous: ".PPPPP..", want: "....!!!."},
		"preflights fail twice":        {customers: []string{"g...g....."}, anonymous: ".PP.....PP", want: ".........."},

		"all are refused":        {customers: []string{"gRRRRgg", "gRRRRgg"}, want: "....!!."},
		"nearly all are refused": {customers: []string{"grrrr"}, want: "....."},
		"two of three refused":   {customers: []string{"gRRRR", "gRRRR", "ggggg"}, want: "....."},
		"three of five refused":  {customers: []string{"gRRRR", "gRRRR", "gRRRR", "ggggg", "ggggg"}, want: "....!"},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := startOn(t, lists.InMemory())
			var got strings.Builder
			for check := range len(c.want) {
				for i, sent := range c.customers {
					send(m, uuid.UUID{1, byte(i)}, sent[check])
				}
				if c.anonymous != "" {
					send(m, anonymous, c.anonymous[check])
				}

				time.Sleep(interval)
				synctest.Wait()
				got.WriteByte(".!"[len(m.Problems())])
			}

			if got.String() != c.want {
				t.Errorf("%s: after %q and the anonymous %q:\ngot  %s\nwant %s", name, c.customers, c.anonymous, &got, c.want)
			}
		})
	}
}

func TestVotes_ProblemClearsWhenRouteIsNoLongerWatched(t *testing.T) {
	for name, c := range map[string]struct {
		failing   string
		newRoutes []policy.Route
		want      int
	}{
		"the route stays":               {"/a", []policy.Route{{Prefix: "/a"}}, 1},
		"the route is gone":             {"/a", []policy.Route{{Prefix: "/b"}}, 0},
		"the route loses its alarm":     {"/a", []policy.Route{{Prefix: "/a", NoAlarm: true}}, 0},
		"the route denies everyone":     {"/a", []policy.Route{{Prefix: "/a", Auth: policy.AuthDeny}}, 0},
		"the default route stays":       {defaultRoute, []policy.Route{{Prefix: "/b"}}, 1},
		"the default route is replaced": {defaultRoute, []policy.Route{{Prefix: "/"}}, 0},
		"a guard needs no route":        {Guarded, []policy.Route{{Prefix: "/", NoAlarm: true}}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var routes atomic.Pointer[[]policy.Route]
			routes.Store(&[]policy.Route{{Prefix: "/a"}})
			m := startWithRoutes(t, lists.InMemory(), func() []policy.Route { return *routes.Load() })

			failUntilNextCheck := func() {
				for range 20 {
					m.Note(&Request{Route: c.failing, ForRoute: Failed})
				}
				time.Sleep(interval)
				synctest.Wait()
			}
			for range 4 {
				failUntilNextCheck()
			}
			if got := m.FailingRoutes(); got != 1 {
				t.Errorf("%s: %d routes fail before the reload, want 1", name, got)
			}

			routes.Store(&c.newRoutes)
			failUntilNextCheck() // these requests began under the old policy
			if got := m.FailingRoutes(); got != c.want {
				t.Errorf("%s: %d routes fail at the first check after the reload, want %d", name, got, c.want)
			}
		})
	}
}

// Each character in a test case stands for one check. In want, A means a problem for all routes combined, r a problem
// for a single route, and B both.
func TestVotes_DetectFailuresSpreadAcrossRoutes(t *testing.T) {
	for name, c := range map[string]struct {
		routes     []string // the customer's traffic on each route; see letters
		alarmOffAt int      // the check before which the first route gets alarm: false; 0 for never, -1 for always
		want       string
	}{
		"too few failures on each route":    {routes: []string{"fffffgg", "fffff..", "fffff.."}, want: "...AAA."},
		"clients disconnect on every route": {routes: []string{"eeeee", "eeeee", "eeeee"}, want: "...AA"},
		"a short outage":                    {routes: []string{"FFgggg", "FF....", "FF...."}, want: "......"},
		"most requests succeed":             {routes: []string{"fffff", "fffff", "fffff", "ggggg"}, want: "....."},
		"a single route takes precedence":   {routes: []string{"FFFFF", "fffff"}, want: "...rr"},
		"both problems are reported":        {routes: []string{"ffffFFggg", "fffff....", "fffff...."}, want: "...ABBB.."},
		"a route loses its alarm":           {routes: []string{"ffffff", "ffff..", "ffff.."}, alarmOffAt: 4, want: "...A.."},
		"the other routes go on failing":    {routes: []string{"fffffffff", "fffffffff", "fffffffff", "fffffffff"}, alarmOffAt: 4, want: "...A...AA"},
		"a route that was never watched":    {routes: []string{"FFFFF", "fffff", "fffff", "fffff"}, alarmOffAt: -1, want: "...AA"},
		"an unused route loses its alarm":   {routes: []string{".....", "fffff", "fffff", "fffff"}, alarmOffAt: 4, want: "...AA"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var isAlarmOff atomic.Bool
			m := startWithRoutes(t, lists.InMemory(), func() []policy.Route {
				return []policy.Route{{Prefix: "/0", NoAlarm: isAlarmOff.Load()}, {Prefix: "/1"}, {Prefix: "/2"}, {Prefix: "/3"}}
			})

			var got strings.Builder
			for check := range len(c.want) {
				isAlarmOff.Store(c.alarmOffAt != 0 && check >= c.alarmOffAt)
				for i, sent := range c.routes {
					sendTo(m, fmt.Sprint("/", i), uuid.UUID{1}, sent[check])
				}

				time.Sleep(interval)
				synctest.Wait()
				got.WriteByte(letterFor(t, m))
			}

			if got.String() != c.want {
				t.Errorf("%s: after %q:\ngot  %s\nwant %s", name, c.routes, &got, c.want)
			}
		})
	}
}

func letterFor(t *testing.T, m *Monitor) byte {
	t.Helper()
	problems := m.Problems()
	if m.FailingRoutes() != len(problems) {
		t.Errorf("%d routes count as failing, want one for each of %v", m.FailingRoutes(), problems)
	}

	switch {
	case len(problems) == 0:
		return '.'
	case problems[0].Subject != "all routes":
		return 'r'
	case len(problems) == 1:
		return 'A'
	}
	return 'B'
}
