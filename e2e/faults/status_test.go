package faults

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/wait"
)

const (
	statusDelay  = time.Minute      // time within which status has to follow what customers get
	reportDelay  = 5 * time.Second  // further time until the other gateways show that a problem has ended
	checkDelay   = 10 * time.Second // time after which a gateway has judged a response
	shortFault   = 20 * time.Second // a shorter fault raises nothing, so no deadline counts its requests
	toleratedBad = 10               // statusDelay applies only with more bad responses than this

	// A route on which four of five requests fail has to be critical within partialDelay, at about 300 requests a minute.
	partialDelay = 2 * time.Minute
	partialLeast = 560 // number of requests in that time
)

// witness compares the gateways' notices with the responses that customers got. It knows no causes.
//
// Status has to be critical once most customers have been unserved for a minute, by one route or by a gateway as a
// whole. A customer is unserved if its last three responses were bad. Status may not be critical if most customers have
// been served for the last minute. A notice about customers may not follow from a short fault, or begin after a recovery.
type witness struct {
	t        *testing.T
	gateways []*gateway

	mu      sync.Mutex
	tallies map[subject]map[string][]served // the responses of each customer, the oldest first
	healthy time.Time                       // since when no server is broken; zero while one is
	looks   looks

	firstBad, lastBad time.Time         // when customers got their first and their latest bad response
	lastAlarm         time.Time         // when a gateway last had a critical notice
	lastCalm          map[int]time.Time // when each gateway was last seen without a notice about customers
}

// subject is a route at a gateway, or the whole gateway if route is empty.
type subject struct {
	gateway int
	route   string
}

type served struct {
	at    time.Time
	isBad bool
}

// looks counts the readings of /notices.
type looks struct{ all, mustAlarm, mustBeCalm, wrong int }

func (l looks) String() string {
	return fmt.Sprintf("%d looks at status (%d had to be critical, %d calm), %d wrong", l.all, l.mustAlarm, l.mustBeCalm, l.wrong)
}

func newWitness(t *testing.T, d *deployment) *witness {
	return &witness{t: t, gateways: d.gateways, tallies: map[subject]map[string][]served{}, lastCalm: map[int]time.Time{}}
}

// note adds a response. route is empty for a lock request. Status 0 means that the client has timed out.
func (w *witness) note(gateway int, route, customer string, status int) {
	hasFailed := status == 0 || status >= http.StatusInternalServerError
	isRefused := status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusNotFound

	w.mu.Lock()
	defer w.mu.Unlock()
	add := func(s subject, isBad bool) {
		if w.tallies[s] == nil {
			w.tallies[s] = map[string][]served{}
		}
		w.tallies[s][customer] = append(w.tallies[s][customer], served{time.Now(), isBad})
	}

	add(subject{gateway, ""}, hasFailed || isRefused)
	if route != "" && !isRefused {
		add(subject{gateway, route}, hasFailed)
	}

	if hasFailed || isRefused {
		w.lastBad = time.Now()
		w.firstBad = cmp.Or(w.firstBad, w.lastBad)
	}
}

// setHealthy says whether all servers work. A broken one needs an operator, even if no customer has noticed it yet.
func (w *witness) setHealthy(isHealthy bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.healthy = time.Time{}
	if isHealthy {
		w.healthy = time.Now()
	}
}

// watch reads the notices of one gateway after the other, until the returned function is called. It leaves the gateways
// alone while isResting reports true.
func (w *witness) watch(isResting func() bool) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var watching sync.WaitGroup
	watching.Go(func() {
		for turn := 0; wait.Sleep(ctx, time.Second); turn++ {
			gateway := turn % len(w.gateways)
			if isOlder := gateway == 1 && *beside != ""; isOlder || isResting() {
				continue
			}

			asked := time.Now()
			if notices, ok := w.read(ctx, gateway); ok {
				w.judge(gateway, asked, notices)
			}
		}
	})

	return func() {
		cancel()
		watching.Wait()
	}
}

// read reports false if the gateway doesn't respond. Then gateway status asks another one, or fails.
func (w *witness) read(ctx context.Context, gateway int) (notices []health.Notice, ok bool) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+w.gateways[gateway].admin+"/notices", nil)
	if err != nil {
		return nil, false
	}
	request.Close = true

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, false
	}
	defer response.Body.Close() //nolint:errcheck // it was only read
	return notices, json.NewDecoder(response.Body).Decode(&notices) == nil
}

func (w *witness) judge(gateway int, asked time.Time, notices []health.Notice) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.looks.all++

	critical := slices.DeleteFunc(slices.Clone(notices), func(n health.Notice) bool { return n.Severity != health.Critical })
	for _, n := range critical {
		if strings.Contains(n.Text, "\n") || !strings.Contains(n.Text, "docs/") && !strings.Contains(n.Text, "in the console") {
			w.fail("gateway %d: got %+v, want one line that says where to find help", gateway, n)
		}
	}

	w.judgeBeginning(gateway, asked, critical)
	if len(critical) > 0 {
		w.lastAlarm = asked
	}

	unserved, isDue := w.unservedAt(gateway, asked)
	failing, isPartlyDown := w.partlyDownAt(gateway, asked)
	switch {
	case isDue:
		w.looks.mustAlarm++
		if len(critical) == 0 {
			w.fail("most customers have been unserved by %+v for a minute, but its notices are %+v", unserved, notices)
		}
	case isPartlyDown: // it may come and go, so it only has to have shown
		w.looks.mustAlarm++
		if asked.Sub(w.lastAlarm) > partialDelay {
			w.fail("most requests to %+v have failed for two minutes, but nothing has been critical", failing)
		}
	case w.areMostServed(asked.Add(-statusDelay - reportDelay)):
		w.looks.mustBeCalm++
		if unjust := slices.DeleteFunc(critical, func(n health.Notice) bool { return w.needsOperator(n, asked) }); len(unjust) > 0 {
			w.fail("most customers have been served for a minute, but gateway %d says %+v", gateway, unjust)
		}
	}
}

// judgeBeginning fails if a notice about customers has come too early, or too late.
func (w *witness) judgeBeginning(gateway int, asked time.Time, critical []health.Notice) {
	switch lasted := w.lastBad.Sub(w.firstBad); {
	case !slices.ContainsFunc(critical, isAboutCustomers):
		w.lastCalm[gateway] = asked
	case lasted < shortFault:
		w.fail("customers got bad responses for only %s, but gateway %d says %+v", lasted, gateway, critical)
	case w.lastCalm[gateway].Sub(w.lastBad) > checkDelay+reportDelay:
		w.fail("gateway %d was calm until %s after the last bad response, but now says %+v", gateway, w.lastCalm[gateway].Sub(w.lastBad), critical)
	}
}

func isAboutCustomers(n health.Notice) bool {
	return n.Code == health.RouteFailing.Code || n.Code == health.CustomersRefused.Code
}

func (w *witness) fail(format string, args ...any) {
	if w.looks.wrong++; w.looks.wrong <= maxReported {
		w.t.Errorf(time.Now().Format("15:04:05: ")+format, args...)
	}
}

// needsOperator reports whether docs/monitoring.md lets a notice be critical although customers are served.
func (w *witness) needsOperator(n health.Notice, asked time.Time) bool {
	wasBroken := w.healthy.IsZero() || asked.Sub(w.healthy) < statusDelay
	outlastsFault := n.Kind == "Gateways" || strings.HasPrefix(n.Title, "Recovery of the store") // a silent gateway, and conflicts
	return outlastsFault || (wasBroken && !isAboutCustomers(n))
}

// unservedAt returns a subject of a gateway by which most customers have been unserved for a minute.
func (w *witness) unservedAt(gateway int, now time.Time) (subject, bool) {
	since := now.Add(-statusDelay)
	if w.gateways[gateway].process.Load().started.After(since) {
		return subject{}, false
	}

	for s, customers := range w.tallies {
		var unserved, bad int
		for _, all := range customers {
			if before, after := splitAt(all, since); len(before) >= 3 && !hasGood(before[len(before)-3:]) && !hasGood(after) {
				unserved++
				bad += len(during(after, since.Add(shortFault), now.Add(-checkDelay)))
			}
		}
		if s.gateway == gateway && 2*unserved > len(customers) && bad > toleratedBad {
			return s, true
		}
	}
	return subject{}, false
}

// partlyDownAt returns a route of a gateway on which most requests have failed throughout partialDelay.
func (w *witness) partlyDownAt(gateway int, now time.Time) (subject, bool) {
	since := now.Add(-partialDelay)
	if w.gateways[gateway].process.Load().started.After(since) {
		return subject{}, false
	}

	for s, customers := range w.tallies {
		bad, all := countBad(customers, since, now)
		isDown := s.gateway == gateway && s.route != "" && all >= partialLeast && 4*bad >= 3*all
		for from := since; isDown && from.Before(now); from = from.Add(checkDelay) {
			bad, all := countBad(customers, from, from.Add(checkDelay))
			isDown = 2*bad > all
		}

		if isDown {
			return s, true
		}
	}
	return subject{}, false
}

func countBad(customers map[string][]served, from, to time.Time) (bad, all int) {
	for _, responses := range customers {
		for _, s := range during(responses, from, to) {
			all++
			if s.isBad {
				bad++
			}
		}
	}
	return bad, all
}

// areMostServed reports whether most customers of each subject have had only good responses since a time.
func (w *witness) areMostServed(since time.Time) bool {
	for customers := range maps.Values(w.tallies) {
		good := 0
		for _, all := range customers {
			before, _ := splitAt(all, since)
			if fromLastBefore := all[max(0, len(before)-1):]; !slices.ContainsFunc(fromLastBefore, func(s served) bool { return s.isBad }) {
				good++
			}
		}
		if 2*good <= len(customers) {
			return false
		}
	}
	return true
}

func splitAt(all []served, t time.Time) (before, after []served) {
	i, _ := slices.BinarySearchFunc(all, t, func(s served, t time.Time) int { return s.at.Compare(t) })
	return all[:i], all[i:]
}

func during(all []served, from, to time.Time) []served {
	before, _ := splitAt(all, to)
	_, between := splitAt(before, from)
	return between
}

func hasGood(all []served) bool {
	return slices.ContainsFunc(all, func(s served) bool { return !s.isBad })
}
