package upstream

import "slices"

// The states of an instance.
const (
	Unused      = "unused"      // it has had no request yet
	Up          = "up"          // no problem is known
	Failing     = "failing"     // it responds with errors where other instances don't
	Unreachable = "unreachable" // it refused the last new connection, or closed it without a response
)

// Status is what a pool knows about one instance.
type Status struct {
	Service string // the result of URL.Service
	Host    string // the host as written in the URL
	Address string // IP:PORT; empty if the host has no known address
	State   string
	Active  int // number of requests in progress
}

// Status describes each instance, in the order of the URL. A host without a known address appears once.
func (p *Pool) Status() (all []Status) {
	service := p.url.Service()
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, host := range p.url.Hosts() {
		for _, i := range p.instances {
			if i.host == host {
				all = append(all, Status{Service: service, Host: host, Address: i.address, State: i.state(), Active: i.active})
			}
		}
		if !slices.ContainsFunc(all, func(s Status) bool { return s.Host == host }) {
			all = append(all, Status{Service: service, Host: host, State: p.stateWithoutAddress()})
		}
	}
	return all
}

func (i *instance) state() string {
	switch {
	case !i.skipUntil.IsZero():
		return Unreachable
	case i.isFailing():
		return Failing
	case i.lastRequest == 0:
		return Unused
	}
	return Up
}

func (p *Pool) stateWithoutAddress() string {
	if p.lookupStarted.IsZero() {
		return Unused
	}
	return Unreachable
}
