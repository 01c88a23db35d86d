package shares

import "net/netip"

// Space holds a connection limit and the number of busy connections. The zero value means no limit.
type Space struct{ Size, Used int }

// unreserved returns 15/16 of the limit. The remaining connections are reserved for lock requests.
func (s Space) unreserved() int { return s.Size * 15 / 16 }

// isCrowded reports whether more than three quarters of the connections are busy, the cutoff for queuing forwarded requests.
func (s Space) isCrowded() bool { return s.Used > s.Size*3/4 }

// Pressure describes how many of the listener's connections are busy. The gateway uses it to ensure that lock holders
// can renew their leases no matter how the upstream API behaves.
//
// Each kind of waiting request has its own limit, but those limits add up to more connections than the listener has. A
// request therefore also checks the pressure before starting anything slow. It is counted before it checks, so
// concurrent requests can't all slip under the same threshold.
type Pressure struct {
	Listener Space
	Address  Space      // the part of the listener available to this client address
	Client   netip.Addr // the client address; zero if the peer is exempt from the per-client limit

	// Subscriber is the address of the real client behind a trusted proxy or other exempt peer. It's set only for
	// subscriptions (WebSockets and event streams), and only if that address is known.
	Subscriber netip.Addr
}

// IsReserved reports whether only the connections reserved for locks remain. In that case, only renewals and releases may wait.
func (p Pressure) IsReserved() bool {
	return p.Listener.Used > p.Listener.unreserved() || p.Address.Used > p.Address.unreserved()
}

// IsCrowded reports whether too few connections are left for a forwarded request to begin a long wait.
func (p Pressure) IsCrowded() bool { return p.Listener.isCrowded() || p.Address.isCrowded() }
