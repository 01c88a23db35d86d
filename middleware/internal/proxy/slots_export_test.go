package proxy

import (
	"time"

	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
)

// Waiting returns the number of requests queued for a slot of any kind.
func (p *Proxy) Waiting() (n int) {
	for _, s := range p.routes().services {
		for _, ofKind := range s.slots {
			n += ofKind.Waiting()
		}
		if s.capacity != nil {
			n += s.capacity.Waiting()
		}
	}
	return n
}

// StopWatching stops the supervisor and the periodic stream checks, so that the test controls when clients are checked.
func (p *Proxy) StopWatching() {
	p.closed <- struct{}{}
	p.closed <- struct{}{}
}

// CheckClients does one round of the supervisor's work. Call StopWatching first.
func (p *Proxy) CheckClients() {
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		x.nextPoll = time.Time{}
		checkExchanges([]*exchange{x}, time.Now())
	}
}

// NewestOutcome returns a function that reports the newest exchange's slot outcome, even after the exchange has ended.
func (p *Proxy) NewestOutcome() func() slots.Outcome {
	var newest *exchange
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		if newest == nil || x.started.After(newest.started) {
			newest = x
		}
	}
	return newest.outcome
}

// LongWait exports longWait.
const LongWait = longWait
