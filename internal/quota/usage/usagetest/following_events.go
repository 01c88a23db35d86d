package usagetest

import (
	"crypto/rand"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

func (f *following) someProject() uuid.UUID {
	return uuid.UUID{byte(1 + f.random.IntN(customers))} //nolint:gosec // a small number
}

// someEarlierDay picks one of a few past days that span the longest billing month.
func (f *following) someEarlierDay() time.Time {
	return f.midnight.AddDate(0, 0, -[]int{2, 10, 20, 29, 30}[f.random.IntN(5)])
}

// store writes some usage directly to the storage. As with a gateway that crashes after writing, nothing retries the
// write if it's lost.
func (f *following) store(in usage.Storage, at time.Time) {
	e := Requests(f.someProject(), 1+f.random.Int64N(100))
	e.Credits = f.random.Int64N(3)
	AddAll(f.t, in, usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(at), Finest: usage.Day, Entries: []usage.Entry{e}, IsLogged: true})
}

// serve sends a few requests to each gateway. Most projects get none, because a new write would correct a project's
// balance and hide that a gateway missed an earlier write.
func (f *following) serve(length time.Duration) {
	const steps = 3
	for range steps {
		f.wait(length / steps)
		for _, g := range f.gateways {
			r := usage.Request{Time: time.Now(), Project: f.someProject()}
			if billingDay, hasQuota := (*f.policy.Load())[r.Project]; hasQuota {
				g.Balance(r.Project, billingDay)
			}

			if f.oneIn(2) {
				r.Outcome = usage.Billed
				r.Credits = 1 + f.random.Int64N(1e9)
			}
			g.Add(r)
		}
	}
}

func (f *following) serveWithoutLog() {
	unlogged := f.startWithoutLog()
	f.gateways = append(f.gateways, unlogged)
	f.serve(f.upTo(20 * time.Second))

	f.gateways = f.gateways[:len(f.gateways)-1]
	unlogged.stop()
	if f.oneIn(2) {
		f.store(f.link(), time.Now())
	}
}

func (f *following) harmLog(harm func(usage.Period)) {
	for range 4 {
		f.store(f.link(), time.Now())
	}

	today := usage.Day.At(time.Now())
	f.outside.run(func() { harm(today) })
	if f.oneIn(2) {
		f.store(f.link(), time.Now())
	}
}

// returnToSnapshot rolls back some writes and makes the same number of new ones before any gateway can notice the loss.
func (f *following) returnToSnapshot() {
	if f.oneIn(2) {
		f.settle()
	}
	writer := f.link()
	writer.skipsLog = f.oneIn(2)
	write := func() {
		for range 3 {
			f.store(writer, time.Now())
		}
	}

	var restore func()
	f.outside.run(func() { restore = f.server.Snapshot() })
	write()
	f.wait(2 * maxLag)
	f.outside.run(restore)
	write()
}

func (f *following) copyIn() {
	source := usage.Location{Usage: usage.InMemory(), Lists: lists.InMemory()}
	for range customers {
		f.store(source.Usage, f.someEarlierDay())
	}
	if f.oneIn(2) {
		f.store(source.Usage, time.Now())
	}
	f.copy(source, f.link().location())
}

// passMidnight serves requests across midnight, then makes a late write for the previous day.
func (f *following) passMidnight() {
	f.wait(time.Until(f.midnight.Add(-4 * time.Second)))
	f.serve(6 * time.Second)
	f.wait(f.upTo(20 * time.Second))
	f.store(f.link(), f.midnight.Add(-time.Second))
}

func (f *following) changePolicy() {
	days := []int{0, 1, 15, 29, 31}
	if f.oneIn(3) {
		days = days[:1]
	}

	next := quotas{}
	for range customers {
		next[f.someProject()] = days[f.random.IntN(len(days))]
	}
	f.policy.Store(&next)
}

func (f *following) suspendQuotas() {
	f.policy.Store(&quotas{})
	f.serve(f.upTo(20 * time.Second))
	f.changePolicy()
}

func (f *following) fullForAWhile() {
	f.setFull(true)
	f.serve(f.upTo(30 * time.Second))
	f.setFull(false)
}

func (f *following) cutOne() {
	l := f.links()[f.random.IntN(len(f.gateways))]
	l.cut.Store(true)
	if f.oneIn(2) {
		f.changePolicy()
	}
	f.serve(f.upTo(30 * time.Second))
	l.cut.Store(false)
}
