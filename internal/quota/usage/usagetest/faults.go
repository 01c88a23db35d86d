package usagetest

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// Server is a real server with fault injection hooks.
type Server struct {
	usage.Location
	Empty    func()
	Snapshot func() (restore func()) // a later snapshot must not replace an earlier one
	SetFull  func(bool)
}

// events lists what can happen to a deployment, in any order. Each event ends with running gateways and a working store.
var events = []struct {
	name     string
	harmless bool // true if no data is lost, so later bills must carry no warning
	apply    func(*deployment)
}{
	{"a rolling restart", true, (*deployment).rollingRestart},
	{"a short outage", true, (*deployment).shortOutage},
	{"lost replies", true, (*deployment).loseReplies},
	{"a store that is full for a while", true, (*deployment).fullForAWhile},
	{"a move with store copy", true, (*deployment).moveWithCopy},
	{"a backup that is restored over its own store", true, (*deployment).restoreOverItself},
	{"a killed gateway", false, (*deployment).killOne},
	{"a gateway that stops while it's cut off", false, (*deployment).stopCutOff},
	{"a gateway that stops while the store is full", false, (*deployment).stopWhileFull},
	{"an emptied store", false, (*deployment).emptyStore},
	{"an old snapshot", false, (*deployment).restoreSnapshot},
	{"a former primary that returns for a while", false, (*deployment).visitFormerPrimary},
	{"a moved history", false, (*deployment).moveWithoutCopy},
	{"a restored backup", false, (*deployment).restoreBackup},
}

// RunFaults applies random events and checks that a project's bill is never too high, and is either exact or flagged as
// incomplete. After harmless events, it must be exact and carry no warning. The same goes for a key's usage. Each
// round runs one sequence per event type, starting with that event. RunFaults empties the servers.
func RunFaults(t *testing.T, servers [2]Server, rounds int) {
	outside, stop := startOutside()
	defer stop()

	for seed := range rounds * len(events) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			servers[0].Empty()
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(uint64(seed), 1)) //nolint:gosec // repeatable
				d := &deployment{t: t, random: random, outside: outside, servers: servers, countsKeys: true}
				defer d.killAll()
				d.runEvents(seed % len(events))
			})
		})
	}
}

// earlierDay is a day on which the test records usage. It's early in the month whose end the test simulates.
var earlierDay = time.Date(2000, time.February, 9, 0, 0, 0, 0, time.UTC)

func (d *deployment) runEvents(first int) {
	// The synctest clock starts on January 1, 2000, and so does usage counting. The events happen around the end of a
	// billing month: February 29 for billing day 31, or March 1 for calendar months.
	monthEnd := time.Date(2000, time.February, 29+d.random.IntN(2), 0, 0, 0, 0, time.UTC)
	for _, until := range []time.Time{earlierDay, monthEnd.Add(-d.upTo(10 * time.Minute))} {
		d.startAll()
		d.serve(time.Minute)
		d.stopAll()
		time.Sleep(time.Until(until))
	}
	d.startAll()

	harmless := true
	for next, more := first, true; more; next, more = d.random.IntN(len(events)), d.oneIn(2) {
		d.serve(d.upTo(time.Minute))
		d.t.Log(time.Now().UTC(), events[next].name)
		events[next].apply(d)
		harmless = harmless && events[next].harmless
	}
	d.serve(d.upTo(time.Minute))

	// Query fresh gateways that haven't seen any of the events.
	d.hasLimits = true
	for _, pause := range []time.Duration{90 * time.Second, 7 * 24 * time.Hour} {
		d.stopAll()
		time.Sleep(pause)
		d.startAll()
		d.wait(6 * time.Second)
		for _, project := range projects {
			d.checkBill(project, monthEnd.Add(-time.Hour), harmless)
			d.checkBill(project, time.Now(), harmless)
			d.checkKey(project, monthEnd.Add(-time.Hour), harmless)
			d.checkKey(project, time.Now(), harmless)
		}
	}
}

func (d *deployment) rollingRestart() {
	for i := range d.gateways {
		d.gateways[i].stop()
		d.gateways[i] = d.start()
		d.serve(d.upTo(20 * time.Second))
	}
}

// shortOutage disconnects the store briefly and restarts a gateway, whose shutdown has to wait for the store to return.
func (d *deployment) shortOutage() {
	links := d.links()
	setCut := func(cut bool) {
		for _, l := range links {
			l.cut.Store(cut)
		}
	}

	setCut(true)
	d.serve(d.upTo(3 * time.Minute))
	time.AfterFunc(shutdownTimeout/2, func() { setCut(false) })
	d.gateways[0].stop()
	d.gateways[0] = d.start()
}

func (d *deployment) loseReplies() {
	for _, l := range d.links() {
		l.lossy.Store(true)
	}
	d.serve(d.upTo(time.Minute))
	d.rollingRestart()
}

func (d *deployment) fullForAWhile() {
	d.setFull(true)
	d.serve(d.upTo(3 * time.Minute))
	d.setFull(false)
}

func (d *deployment) moveWithCopy() {
	d.stopAll()
	from := d.link()
	d.move()
	d.copy(from.location(), d.link().location())
	d.startAll()
}

// restoreOverItself restores a backup into the store it came from. Between the backup and the restore, it removes a
// day, as a full Redis would.
func (d *deployment) restoreOverItself() {
	backup := d.backUp()
	d.serve(d.upTo(time.Minute))
	d.stopAll()
	d.must(d.link().Remove(d.t.Context(), usage.Day.At(earlierDay)))
	d.copy(backup, d.link().location())
	d.startAll()
}

func (d *deployment) killOne() {
	d.gateways[0].kill()
	d.gateways[0] = d.start()
}

func (d *deployment) stopCutOff() {
	d.gateways[0].link.cut.Store(true)
	d.serve(d.upTo(10 * time.Minute))
	d.gateways[0].stop()
	d.gateways[0] = d.start()
}

func (d *deployment) stopWhileFull() {
	d.setFull(true)
	d.serve(d.upTo(time.Minute))
	d.gateways[0].stop()
	d.setFull(false)
	d.gateways[0] = d.start()
}

func (d *deployment) emptyStore() {
	d.serve(d.upTo(3 * time.Minute))
	d.injectFault(func() { d.outside.run(d.servers[0].Empty) })
}

// restoreSnapshot restores a snapshot that may be older than the running gateways.
func (d *deployment) restoreSnapshot() {
	restore := d.snapshot()
	if d.oneIn(2) {
		d.rollingRestart()
	}
	d.serve(2*time.Minute + d.upTo(3*time.Minute))
	d.injectFault(restore)
}

// visitFormerPrimary sends one or both gateways to a server that was replaced minutes ago, and then back to the current
// one. Each server keeps its data while the gateways use the other.
func (d *deployment) visitFormerPrimary() {
	useFormer := d.snapshot()

	// The first visit is short, so the gateways return with entries that the current server already has.
	for _, longestStay := range []time.Duration{20 * time.Second, 3 * time.Minute} {
		d.serve(2*time.Minute + d.upTo(time.Minute))
		d.wait(d.upTo(20 * time.Second))
		useCurrent := d.snapshot()

		useFormer()
		d.gateways[1].link.cut.Store(d.oneIn(2))
		d.serve(5*time.Second + d.upTo(longestStay))
		if d.oneIn(4) {
			d.killOne()
		}
		useFormer = d.snapshot()

		useCurrent()
		d.gateways[1].link.cut.Store(false)
		if d.oneIn(2) {
			return
		}
	}
}

// moveWithoutCopy moves to an empty server. Half of the time, it copies the usage later.
func (d *deployment) moveWithoutCopy() {
	d.stopAll()
	from := d.link()
	d.move()
	d.startAll()
	if d.oneIn(2) {
		d.serve(d.upTo(3 * time.Minute))
		d.copy(from.location(), d.link().location())
	}
}

func (d *deployment) restoreBackup() {
	backup := d.backUp()
	d.serve(d.upTo(3 * time.Minute))
	d.stopAll()
	time.Sleep(time.Hour) // a more recent backup would be mistaken for a migration
	d.startAll()
	d.serve(d.upTo(time.Minute))

	d.injectFault(func() {
		d.outside.run(d.servers[0].Empty)
		if d.oneIn(2) {
			d.wait(d.upTo(time.Minute))
		}
		d.copy(backup, d.link().location())
	})
}

// backUp copies the usage to memory. Half the time, it stops the gateways first, as the manual recommends.
func (d *deployment) backUp() usage.Location {
	if d.oneIn(2) {
		d.stopAll()
		defer d.startAll()
	}
	backup := usage.Location{Usage: usage.InMemory(), Lists: lists.InMemory()}
	d.copy(d.link().location(), backup)
	return backup
}

// injectFault calls fault with the gateways in a random state: running, stopped or killed.
func (d *deployment) injectFault(fault func()) {
	switch d.random.IntN(3) {
	case 0:
		fault()
		return
	case 1:
		d.stopAll()
	default:
		d.killAll()
	}
	fault()
	d.startAll()
}
