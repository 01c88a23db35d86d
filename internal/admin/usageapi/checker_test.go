package usageapi

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/storage/kv"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

var (
	monthsSeed      = flag.Uint64("months-seed", 1, "first seed of TestBill_PastMonthNeverChanges")
	monthsScenarios = flag.Uint64("months-scenarios", 12, "number of scenarios in TestBill_PastMonthNeverChanges")
)

// routineEvents lists what can happen to a business, in any order.
var routineEvents = []struct {
	name  string
	apply func(*business)
}{
	{"a customer's entry is added or changed", (*business).editEntry},
	{"a customer's entry is added or changed", (*business).editEntry},
	{"a customer's entry is deleted", (*business).deleteEntry},
	{"the limits of the plans and the default change", (*business).editLimits},
	{"the file is rolled back", (*business).rollBack},
	{"a canary serves an outdated file", (*business).runCanary},
	{"a registered customer is added or changed", (*business).register},
	{"a registered customer is removed", (*business).unregister},
	{"the file is imported", (*business).importFile},
	{"a gateway restarts", (*business).restartOne},
	{"the store goes down or comes back", (*business).toggleOutage},
	{"the usage moves to another store", (*business).move},
}

// TestBill_PastMonthNeverChanges runs a business through three months of routine events. The first bill that any gateway
// returns for a past month must list the plans that customers had, with the plan and limits that were being sold when the
// month ended. Every later one must be identical.
func TestBill_PastMonthNeverChanges(t *testing.T) {
	for seed := *monthsSeed; seed < *monthsSeed+*monthsScenarios; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBusiness(t, seed)
				defer b.stopAll()

				const months = 3
				for range months {
					b.work()
					b.closeUntil(time.Now().AddDate(0, 0, 1+b.random.IntN(20)))
					b.work()

					// Gateways run, and events happen, while the month ends.
					b.closeUntil(usage.Month.At(time.Now()).End().Add(-time.Duration(1+b.random.IntN(30)) * time.Second))
					b.work()
					b.wait(30 * time.Second)
				}
				b.work()

				b.closeUntil(time.Now().AddDate(0, 0, 1))
				if b.checkBills(); len(b.bills) != months {
					t.Errorf("in the end, got bills for %d months, want %d", len(b.bills), months)
				}
			})
		})
	}
}

// business runs five gateways on one store: two with the customers' policy file, one with another team's file, an app
// that only names the plans, and an app without a policy.
type business struct {
	t        *testing.T
	random   *rand.Rand
	store    *flakyDB
	registry *registry.Registry
	gateways []*usage.Meter

	files      []policyFile         // every version of the customers' file; the last one is current
	registered map[uuid.UUID]string // each registered customer's plan; empty once it's removed

	had   map[string]map[uuid.UUID][]string // by month, each customer's plans as "plan:date"
	final map[string]map[uuid.UUID]string   // by month, each remaining customer's last plan and its monthly limits
	bills map[string]string                 // by month, the first bill
}

const (
	sellingGateways = 2
	otherTeam       = 2 // index of the gateway with otherTeamsFile
	appWithPlans    = 3 // index of the gateway with appsFile
	allGateways     = 5

	appsFile = "unlisted_projects: allow\nplans: {free: {}, pro: {}, max: {}}"
)

// otherTeamsFile lists a customer without its name and plan.
var otherTeamsFile = fmt.Sprintf("unlisted_projects: allow\nprojects: {%s: {max_leases: 5}, %s: {name: staff}}", uuid.UUID{1}, uuid.UUID{99})

type policyFile struct {
	limit   int
	entries map[uuid.UUID]entry
}

type entry struct{ plan, fields string }

func (f policyFile) String() string {
	var text strings.Builder
	fmt.Fprintf(&text, "unlisted_projects: allow\ndefault: {requests_per_month: %d}\n", f.limit)
	fmt.Fprintf(&text, "plans: {free: {}, pro: {credits_per_month: %d}, max: {requests_per_month: %[1]d0}}\nprojects: {", f.limit)
	for id, e := range f.entries {
		fmt.Fprintf(&text, "%s: {plan: %s, %s}, ", id, e.plan, e.fields)
	}
	return text.String() + "}"
}

// termsOf returns a plan with its monthly requests and credits.
func (f policyFile) termsOf(plan string) string {
	requests := map[string]int{"free": f.limit, "pro": f.limit, "max": 10 * f.limit}
	credits := map[string]int{"pro": f.limit}
	return fmt.Sprintf("%s %d %d", plan, requests[plan], credits[plan])
}

// flakyDB is a store that can be down.
type flakyDB struct {
	kv.DB
	isDown atomic.Bool
}

var errDown = errors.New("the store is down")

func (db *flakyDB) View(do func(kv.Tx)) error {
	if db.isDown.Load() {
		return errDown
	}
	return db.DB.View(do)
}

func (db *flakyDB) Update(do func(kv.Tx)) error {
	if db.isDown.Load() {
		return errDown
	}
	return db.DB.Update(do)
}

func (db *flakyDB) location() usage.Location {
	return usage.Location{Usage: usage.FromKV(db), Lists: lists.FromKV(db)}
}

func newBusiness(t *testing.T, seed uint64) *business {
	b := &business{
		t: t, random: rand.New(rand.NewPCG(seed, 1)), store: &flakyDB{DB: kv.InMemory()},
		files: []policyFile{{limit: 100, entries: map[uuid.UUID]entry{}}}, registered: map[uuid.UUID]string{},
		had: map[string]map[uuid.UUID][]string{}, final: map[string]map[uuid.UUID]string{}, bills: map[string]string{},
	}

	opened, err := boltstore.OpenRegistry(filepath.Join(t.TempDir(), "registry.db"), false)
	b.must(err)
	t.Cleanup(func() { b.must(opened.Close()) })
	storage, _ := opened.(changes.Storage)
	b.registry, err = registry.Load(t.Context(), storage, registry.Config{
		File: func() *policy.Policy { return b.fileOf(0) }, Logger: slog.New(slog.DiscardHandler),
	})
	b.must(err)

	b.startAll()
	return b
}

func (b *business) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *business) file() policyFile { return b.files[len(b.files)-1] }

// fileOf returns a gateway's current policy file, or nil if it has none.
func (b *business) fileOf(gateway int) *policy.Policy {
	switch {
	case gateway < sellingGateways:
		return parsePolicy(b.t, b.file().String())
	case gateway == otherTeam:
		return parsePolicy(b.t, otherTeamsFile)
	case gateway == appWithPlans:
		return parsePolicy(b.t, appsFile)
	}
	return nil
}

func (b *business) start(gateway int) *usage.Meter {
	at := b.store.location()
	m := usage.Start(usage.Config{Storage: at.Usage, Lists: at.Lists, Gateway: fmt.Sprint("g", gateway), Logger: slog.New(slog.DiscardHandler)})
	if file := b.fileOf(gateway); file != nil {
		m.SetTerms(TermsOf(file))
	}
	synctest.Wait()
	return m
}

func (b *business) startAll() {
	for gateway := range allGateways {
		b.gateways = append(b.gateways, b.start(gateway))
	}
}

// stop ends any outage first, because a gateway that stops during one loses usage.
func (b *business) stop(m *usage.Meter) {
	b.store.isDown.Store(false)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	m.Close(ctx)
}

func (b *business) stopAll() {
	for _, m := range b.gateways {
		b.stop(m)
	}
	b.gateways = nil
}

// closeUntil skips to a later time in the same month, which would be slow with running gateways.
func (b *business) closeUntil(t time.Time) {
	b.stopAll()
	time.Sleep(time.Until(t))
	b.startAll()
}

func (b *business) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	b.notePlans()
}

// work applies a few events, with traffic and bills in between.
func (b *business) work() {
	for range 3 + b.random.IntN(8) {
		b.wait(time.Duration(1+b.random.IntN(8000)) * time.Millisecond)

		event := routineEvents[b.random.IntN(len(routineEvents))]
		b.t.Log(time.Now().UTC(), event.name)
		event.apply(b)
		b.notePlans()

		if b.random.IntN(4) == 0 {
			b.gateways[b.random.IntN(allGateways)].Add(usage.Request{Time: time.Now(), Project: b.anyProject(1, 12)})
		}
		b.checkBills()
	}
}

func (b *business) anyPlan() string { return []string{"free", "pro", "max"}[b.random.IntN(3)] }

func (b *business) anyProject(first, last int) uuid.UUID {
	return uuid.UUID{byte(first + b.random.IntN(last-first+1))} //nolint:gosec // at most 12
}

func (b *business) inFile() uuid.UUID { return b.anyProject(1, 6) }

func (b *business) inRegistry() uuid.UUID { return b.anyProject(7, 10) }

// reload makes the selling gateways load a changed copy of the file.
func (b *business) reload(change func(*policyFile)) {
	next := policyFile{limit: b.file().limit, entries: maps.Clone(b.file().entries)}
	change(&next)
	b.files = append(b.files, next)
	for gateway := range sellingGateways {
		b.gateways[gateway].SetTerms(TermsOf(b.fileOf(gateway)))
	}
}

func (b *business) editEntry() {
	fields := fmt.Sprintf("name: name-%d, billing_day: %d", b.random.Uint32(), 1+b.random.IntN(28))
	b.reload(func(f *policyFile) { f.entries[b.inFile()] = entry{b.anyPlan(), fields} })
}

func (b *business) deleteEntry() { b.reload(func(f *policyFile) { delete(f.entries, b.inFile()) }) }

func (b *business) editLimits() { b.reload(func(f *policyFile) { f.limit++ }) }

func (b *business) rollBack() {
	b.reload(func(f *policyFile) { *f = b.files[b.random.IntN(len(b.files))] })
}

// runCanary starts and stops a gateway with an earlier file, while the others keep theirs.
func (b *business) runCanary() {
	const lifetime = 3 * time.Second
	if usage.Month.At(time.Now()) != usage.Month.At(time.Now().Add(lifetime)) { // its file would be a final one
		return
	}

	// Have the month's record begin, or the canary's plans would be backdated.
	b.store.isDown.Store(false)
	b.must(b.gateways[0].Flush(b.t.Context()))

	outdated := b.files[b.random.IntN(len(b.files))]
	canary := b.start(allGateways)
	canary.SetTerms(TermsOf(parsePolicy(b.t, outdated.String())))
	b.notePlansIn(outdated)
	time.Sleep(lifetime)
	b.stop(canary)
}

func (b *business) register() {
	id, plan := b.inRegistry(), b.anyPlan()
	body := fmt.Appendf(nil, `{"name": "name-%d", "plan": %q}`, b.random.Uint32(), plan)

	var err error
	switch current, isKnown := b.registered[id]; {
	case !isKnown:
		_, _, err = b.registry.Create(b.t.Context(), registry.Author{}, id, body)
	case current == "":
		_, err = b.registry.Restore(b.t.Context(), registry.Author{}, id, body)
	default:
		_, err = b.registry.Patch(b.t.Context(), registry.Author{}, id, body)
	}
	b.must(err)
	b.registered[id] = plan
}

func (b *business) unregister() {
	if id := b.inRegistry(); b.registered[id] != "" {
		_, err := b.registry.Remove(b.t.Context(), registry.Author{}, id)
		b.must(err)
		b.registered[id] = ""
	}
}

func (b *business) importFile() {
	if b.random.IntN(3) > 0 { // otherwise few customers would stay in the file
		return
	}

	result, err := b.registry.Import(b.t.Context())
	b.must(err)
	for _, id := range result.Added {
		b.registered[id] = b.file().entries[id].plan
	}
}

func (b *business) restartOne() {
	gateway := b.random.IntN(allGateways)
	b.stop(b.gateways[gateway])
	b.gateways[gateway] = b.start(gateway)
}

func (b *business) toggleOutage() { b.store.isDown.Store(!b.store.isDown.Load()) }

func (b *business) move() {
	b.stopAll()
	target := &flakyDB{DB: kv.InMemory()}
	_, err := usage.Copy(b.t.Context(), b.store.location(), target.location())
	b.must(err)
	b.store = target
	b.startAll()
}

// notePlans adds each customer's current plan to the month's tally, and as its final one so far.
func (b *business) notePlans() {
	final := map[uuid.UUID]string{}
	for id, plan := range b.notePlansIn(b.file()) {
		if plan != "" {
			final[id] = b.file().termsOf(plan)
		}
	}
	b.final[time.Now().UTC().Format(monthLayout)] = final
}

// notePlansIn adds the plans that customers have on a gateway with this file to the month's tally, and returns them.
func (b *business) notePlansIn(file policyFile) map[uuid.UUID]string {
	current := map[uuid.UUID]string{}
	for id, e := range file.entries {
		current[id] = e.plan
	}
	maps.Copy(current, b.registered)

	month := time.Now().UTC().Format(monthLayout)
	if b.had[month] == nil {
		b.had[month] = map[uuid.UUID][]string{}
	}
	for id, plan := range current {
		had := b.had[month][id]
		if plan != "" && !slices.ContainsFunc(had, func(p string) bool { return strings.HasPrefix(p, plan+":") }) {
			b.had[month][id] = append(had, plan+":"+time.Now().UTC().Format(time.DateOnly))
		}
	}
	return current
}

// checkBills asks a random gateway for the bill of each past month.
func (b *business) checkBills() {
	gateway := b.random.IntN(allGateways)
	source := sourceOf(b.gateways[gateway], b.fileOf(gateway))
	source.Past = b.registry.ProjectsDuring

	for _, month := range slices.Sorted(maps.Keys(b.had)) {
		if month == time.Now().UTC().Format(monthLayout) {
			continue
		}

		r := get(b.t, New(source), "format=csv&month="+month)
		first, isTaken := b.bills[month]
		switch {
		case r.Code == http.StatusServiceUnavailable && (!isTaken || b.store.isDown.Load()):
		case r.Code != http.StatusOK || r.Header().Get(HeaderIncomplete)+r.Header().Get(HeaderNote) != "":
			b.t.Fatalf("the bill for %s from gateway %d: got %d %v %s, want 200 without remarks", month, gateway, r.Code, r.Header(), r.Body)
		case !isTaken:
			b.bills[month] = r.Body.String()
			b.checkPlans(source, month)
		case r.Body.String() != first:
			b.t.Fatalf("the bill for %s from gateway %d has changed to\n%s\nfrom\n%s", month, gateway, r.Body, first)
		}
	}
}

func (b *business) checkPlans(source Source, month string) {
	bill, err := source.Bill(b.t.Context(), month)
	b.must(err)

	got := map[uuid.UUID][]string{}
	for _, line := range bill.Lines {
		if len(line.Plans) > 0 {
			got[line.ProjectID] = strings.Fields(plans(line))
		}

		terms := fmt.Sprintf("%s %d %d", line.Plan, line.RequestsPerMonth, line.CreditsPerMonth)
		if want, remains := b.final[month][line.ProjectID]; remains && terms != want {
			b.t.Fatalf("the bill for %s gives %s the plan and limits %q, but the month ended with %q", month, line.ProjectID, terms, want)
		}
	}
	if !maps.EqualFunc(got, b.had[month], slices.Equal) {
		b.t.Fatalf("the bill for %s lists the plans\n%v\nbut the customers had\n%v", month, got, b.had[month])
	}
}
