package upstream

import (
	"slices"
	"time"
)

// Instance states.
const (
	Unused      = "unused"      // no requests yet, or the host listens only on the other address family
	Up          = "up"          // no known problems
	Failing     = "failing"     // returns errors while other instances don't
	Unreachable = "unreachable" // refused the last new connection or closed it without responding
)

// Status describes one instance in a pool.
type Status struct {
	Service     string // the result of URL.Service
	Host        string // the host as written in the URL
	Address     string // IP:PORT; empty if the host has no known address
	State       string
	Active      int       // number of in-flight requests
	LastAttempt time.Time // when the last attempt to reach it failed; meaningful only if it's Unreachable
}

// Status returns the status of each instance, ordered by host as in the URL. A host with no known address gets one entry.
func (p *Pool) Status() (all []Status) {
	service := p.url.Service()
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, host := range p.url.Hosts() {
		for _, i := range p.instances {
			if i.host == host {
				all = append(all, Status{Service: service, Host: host, Address: i.address, State: p.state(i), Active: i.active, LastAttempt: i.skippedAt})
			}
		}
		if !slices.ContainsFunc(all, func(s Status) bool { return s.Host == host }) {
			all = append(all, Status{Service: service, Host: host, State: p.stateWithoutAddress(), LastAttempt: p.lookupStarted})
		}
	}
	return all
}

func (p *Pool) state(i *instance) string {
	switch {
	case i.isRefusing && p.servesOnlyInOtherFamily(i): // harmless: the dial fails instantly, so no request is delayed or lost
		return Unused
	case !i.skipUntil.IsZero():
		return Unreachable
	case i.isFailing():
		return Failing
	case i.lastRequest == 0:
		return Unused
	}
	return Up
}

// servesOnlyInOtherFamily reports whether i's host is up but has only ever served requests over the other address
// family (IPv4 or IPv6). For example, this is true of the IPv6 address of localhost if the API listens only on IPv4.
func (p *Pool) servesOnlyInOtherFamily(i *instance) (serves bool) {
	for _, other := range p.instances {
		if other.host != i.host || other.succeededAt.IsZero() {
			continue
		}
		if other.fallback == i.fallback {
			return false
		}
		serves = serves || other.skipUntil.IsZero()
	}
	return serves
}

func (p *Pool) stateWithoutAddress() string {
	if p.lookupStarted.IsZero() {
		return Unused
	}
	return Unreachable
}
