package e2e

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

var trafficSeed = flag.Uint64("traffic-seed", 1, "random seed for the gateway traffic checkers' scenarios")

// trafficReportDelay is the time within which a request must appear in a report.
const trafficReportDelay = 15 * time.Second

// TestTraffic_MatchesClientAndAPICounts is the checker for the traffic report and the metrics. It knows only what its
// clients and its API saw. Each count must match that, or the report must say what is missing.
func TestTraffic_MatchesClientAndAPICounts(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(*trafficSeed, 1))
	s := openShop(t, fixture.NewProjects(6), [3]string{})

	all := s.play(s.drawBadDay(random))
	time.Sleep(trafficReportDelay)
	s.checkMetrics(all)

	for source, args := range s.sources() {
		testkit.Await(int64(len(all)), func() int64 { // a busy machine may have delayed a gateway
			rows, _ := s.report(args, "--by", "project")
			return sumOf(rows).Requests
		})
		s.checkReport(source, args, all)
	}
}

// drawBadDay returns ordinary requests mixed with failures, clients that disconnect, and each kind of flood.
func (s *shop) drawBadDay(random *rand.Rand) (visits []visit) {
	add := func(least int, change func(v *visit)) {
		for range least + random.IntN(least) {
			v := s.draw(random)
			change(&v)
			visits = append(visits, v)
		}
	}

	add(300, func(v *visit) {
		v.do = []string{"200", "200", "201", "404", "409", "429", "500", "503"}[random.IntN(8)]
	})
	add(10, func(v *visit) { *v = v.to("GET /v2/search", random); v.do = doSlow })
	add(3, func(v *visit) { v.do = doHang })
	add(3, func(v *visit) { v.do, v.patience = doHang, 2100*time.Millisecond })

	// Each flood is large enough that both gateways summarize it in the audit log.
	visitor := func(v *visit) { *v = v.to("GET /public/posts/{id}", random); v.grant = auth.Grant{} }
	add(200, visitor)
	add(150, func(v *visit) { visitor(v); v.do = "500" })
	add(200, func(v *visit) { v.grant, v.wrongKey = auth.Grant{}, true })
	add(150, func(v *visit) {
		v.grant, v.do = auth.Grant{Kind: auth.ServiceRole, Project: s.customers[0]}, doBreakOff
	})
	add(150, func(v *visit) {
		*v = v.to("GET /admin/users", random)
		v.grant = auth.Grant{Kind: auth.Anon, Project: s.customers[1]}
	})

	random.Shuffle(len(visits), func(i, j int) { visits[i], visits[j] = visits[j], visits[i] })
	return visits
}

// sources returns the gateway traffic arguments for each data source: the history and the log files.
func (s *shop) sources() map[string][]string {
	return map[string][]string{
		"the history": {"--admin", s.gateways[0].AdminURL},
		"the files":   {s.gateways[0].Settings["GATEWAY_AUDIT_LOG"], s.gateways[1].Settings["GATEWAY_AUDIT_LOG"]},
	}
}

// trafficRow is a row of gateway traffic --json.
type trafficRow struct {
	Name      string
	Requests  int64
	Status4xx int64 `json:"status_4xx"`
	Status5xx int64 `json:"status_5xx"`
	Failed    int64
	BrokeOff  int64   `json:"broke_off"`
	P50       float64 `json:"p50_ms"`

	// mayHaveFailed is set only in the tally. It counts clients that disconnected immediately. On a busy machine, that can
	// take two seconds, and the request then counts as failed.
	mayHaveFailed int64
}

func (r *trafficRow) add(other trafficRow) {
	r.Requests += other.Requests
	r.Status4xx += other.Status4xx
	r.Status5xx += other.Status5xx
	r.Failed += other.Failed
	r.BrokeOff += other.BrokeOff
	r.mayHaveFailed += other.mayHaveFailed
}

func sumOf(rows map[string]trafficRow) (sum trafficRow) {
	for _, row := range rows {
		sum.add(row)
	}
	return sum
}

// equals reports whether the report's row got has the same counts as r, a row of the tally.
func (r *trafficRow) equals(got trafficRow) bool {
	hasFailures := r.Failed <= got.Failed && got.Failed <= r.Failed+r.mayHaveFailed
	return hasFailures && got.Requests == r.Requests && got.Status4xx == r.Status4xx && got.Status5xx == r.Status5xx && got.BrokeOff == r.BrokeOff
}

func (s *shop) report(source []string, flags ...string) (map[string]trafficRow, harness.Result) {
	r := harness.Call(s.t, nil, "", slices.Concat([]string{"traffic", "--json"}, source, flags)...)
	rows := map[string]trafficRow{}
	for line := range strings.Lines(r.Stdout) {
		var row trafficRow
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			s.t.Fatalf("gateway traffic %s printed %q: %v", flags, line, err)
		}
		rows[row.Name] = row
	}
	return rows, r
}

// tallyOf adds up what the clients saw, grouped by the row name that rowOf returns.
func tallyOf(all []visitResult, rowOf func(visitResult) string) map[string]trafficRow {
	count := map[bool]int64{true: 1}
	rows := map[string]trafficRow{}
	for _, v := range all {
		row := rows[rowOf(v)]
		row.add(trafficRow{
			Requests: 1, Status4xx: count[v.status/100 == 4], Status5xx: count[v.status >= 500], BrokeOff: count[v.do == doBreakOff],
			Failed: count[v.status >= 500 || v.patience > 0], mayHaveFailed: count[v.do == doHang && v.patience == 0],
		})
		rows[rowOf(v)] = row
	}
	return rows
}

func projectOf(v visitResult) string {
	if v.grant.Kind == "" {
		return "(none)"
	}
	return v.grant.Project.String()
}

func (s *shop) checkReport(source string, args []string, all []visitResult) {
	t := s.t
	everything := tallyOf(all, func(visitResult) string { return "" })[""]

	// Summaries record the project and the status, so these rows are complete.
	for by, rowOf := range map[string]func(visitResult) string{"project": projectOf, "status": func(v visitResult) string { return strconv.Itoa(v.status) }} {
		got, _ := s.report(args, "--by", by)
		want := tallyOf(all, rowOf)
		for name, row := range want {
			if !row.equals(got[name]) || len(got) != len(want) {
				t.Errorf("%s by %s has %d rows, and %s is %+v; the clients saw %d rows, and %+v", source, by, len(got), name, got[name], len(want), row)
			}
		}
	}

	// In other groupings, requests that are missing from a row are counted under "(no details)".
	byEndpoint := tallyOf(all, func(v visitResult) string { return v.endpoint })
	for by, want := range map[string]map[string]trafficRow{"endpoint": byEndpoint, "client": tallyOf(all, func(v visitResult) string { return v.address }), "minute": nil} {
		got, _ := s.report(args, "--by", by)
		if sum := sumOf(got); !everything.equals(sum) {
			t.Errorf("%s by %s adds up to %+v, but the clients saw %+v", source, by, sum, everything)
		}
		for name, row := range got {
			if want != nil && name != "(no details)" && row.Requests > want[name].Requests {
				t.Errorf("%s has %d requests for %s, but the clients sent %d", source, row.Requests, name, want[name].Requests)
			}
		}
	}

	// A filtered report has either the complete row or a warning.
	for name, want := range byEndpoint {
		got, r := s.report(args, "--endpoint", name)
		if !want.equals(got[name]) && !strings.Contains(r.Stderr, "warning: ") {
			t.Errorf("%s has %+v for %s, without a warning; the clients saw %+v", source, got[name], name, want)
		}
		if name == "GET /v2/search" && (!want.equals(got[name]) || got[name].P50 < 0.98*float64(slowDelay.Milliseconds())) {
			t.Errorf("%s has %+v for the slow endpoint, which had no flood; want %+v, and a median of at least %v", source, got[name], want, slowDelay)
		}
	}

	// The history may keep only a sample of the forwarded requests, but the log files must have them all.
	byInstance, r := s.report(args, "--by", "upstream")
	isSampled := source == "the history" && strings.HasPrefix(r.Stderr, "warning: The history has no details of")
	for instance, want := range s.atAPI {
		if got := byInstance[instance].Requests; got > want || (got < want && !isSampled) {
			t.Errorf("%s has %d requests for the instance %s, which saw %d. It says: %s", source, got, instance, want, r.Stderr)
		}
	}
}

func (s *shop) checkMetrics(all []visitResult) {
	want := map[string]int64{}
	for _, v := range all {
		route := cmp.Or(regexp.MustCompile(`^/(admin|public)`).FindString(v.path), "/")
		want[fmt.Sprint(route, " ", v.status)]++
	}
	maps.Copy(want, s.atAPI)

	series := regexp.MustCompile(`(?m)^gateway_(?:route_requests_total\{.*route="(.*)",status="(\d+)"|upstream_requests_total\{.*upstream="(.*)")\} (\d+)$`)
	got := map[string]int64{}
	for _, g := range s.gateways {
		_, text := g.AdminGet("/metrics")
		for _, m := range series.FindAllStringSubmatch(text, -1) {
			n, _ := strconv.ParseInt(m[4], 10, 64)
			got[cmp.Or(m[3], m[1]+" "+m[2])] += n
		}
	}
	if !maps.Equal(got, want) {
		s.t.Errorf("the metrics count %v, but the clients and the API saw %v", got, want)
	}
}

// TestTraffic_TryLimitPredictsActualRefusals is the checker for --try-limit. It sends the same requests to gateways with and
// without limits.
func TestTraffic_TryLimitPredictsActualRefusals(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(*trafficSeed, 2))

	limits := []struct {
		field  string
		n      int
		filter []string
	}{
		{"requests_per_minute", 30 + random.IntN(30), []string{"--plan", "a"}},
		{"caller_requests_per_minute", 1 + random.IntN(2), []string{"--plan", "b"}},
		{"ip_requests_per_minute", 10 + random.IntN(10), []string{"--route", "/public"}},
	}
	var inPolicy [3]string
	for i, l := range limits {
		inPolicy[i] = fmt.Sprintf("%s: %d", l.field, l.n)
	}

	customers := fixture.NewProjects(4)
	open, limited := openShop(t, customers, [3]string{}), openShop(t, customers, inPolicy)
	visits := open.drawOrdinaryDay(random)

	var refused []visitResult
	var since time.Time
	testkit.InOneMinute(t, func(testing.TB) {
		since = time.Now()
		open.play(visits)
		refused = slices.DeleteFunc(limited.play(visits), func(v visitResult) bool { return v.status != http.StatusTooManyRequests })
	})
	time.Sleep(trafficReportDelay)

	for i, l := range limits {
		want := int64(0)
		for _, v := range refused {
			if limitOf(v.visit, customers) == i {
				want++
			}
		}
		if want == 0 {
			t.Fatalf("%s refused no requests, so the scenario tests nothing", inPolicy[i])
		}

		for source, args := range open.sources() {
			flags := append([]string{"--try-limit", fmt.Sprint(l.field, "=", l.n), "--since", since.UTC().Format(time.RFC3339Nano)}, l.filter...)
			_, r := open.report(args, flags...)

			// The history keeps only a sample of visitors' requests, so the command may fail instead.
			mayFail := source == "the history" && l.field == "ip_requests_per_minute"
			explainsFailure := mayFail && r.Code == 1 && strings.Contains(r.Stderr, "To include them, pass the log files")
			if says := fmt.Sprintf("would have refused %d of", want); !strings.Contains(r.Stderr, says) && !explainsFailure {
				t.Errorf("%s refused %d requests, but %s says: %s%s", inPolicy[i], want, source, r.Stderr, r.Stdout)
			}
		}
	}
}

// drawOrdinaryDay returns requests that are each subject to one limit, and some that are refused before any limit applies.
func (s *shop) drawOrdinaryDay(random *rand.Rand) (visits []visit) {
	for range 600 {
		v := s.draw(random)
		switch random.IntN(10) {
		case 0, 1, 2, 3:
			v = v.to("GET /public/posts/{id}", random)
			v.grant = auth.Grant{}
			v.address = []string{v.address, fmt.Sprintf("2001:db8::%x", random.IntN(1000))}[random.IntN(2)]
		case 4:
			v = v.to("GET /admin/users", random)
		}
		visits = append(visits, v)
	}
	return visits
}

// limitOf returns the index of the limit that applies to a request.
func limitOf(v visit, customers []uuid.UUID) int {
	if v.grant.Kind == "" {
		return 2
	}
	return 2 * slices.Index(customers, v.grant.Project) / len(customers)
}
