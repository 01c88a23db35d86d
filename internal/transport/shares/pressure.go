package shares

import "net/netip"

// Space holds a connection limit and the number of busy connections. The zero value means no limit.
type Space struct{ Size, Used int }

// unreserved returns the limit minus the sixteenth that is reserved for lock requests.
func (s Space) unreserved() int { return s.Size * 15 / 16 }

// isCrowded reports whether more than three quarters of the connections are busy, the cutoff for queuing forwarded requests.
func (s Space) isCrowded() bool { return s.Used > s.Size*3/4 }

// Pressure describes how many of the listener's connections are busy. The gateway uses it to ensure that lock holders
// can renew their leases no matter how the upstream API behaves.
//
// Each kind of waiting request has its own limit, but together those exceed the listener's. A request therefore checks
// the pressure before starting anything that may take long. The counts include the request itself, so concurrent
// arrivals can't slip past a threshold.
type Pressure struct {
	Listener Space
	Address  Space      // Client's share of the listener
	Client   netip.Addr // zero if the peer is exempt from the per-client limit

	// Subscriber is the real client when an exempt peer, such as a trusted proxy, requests a subscription. It's zero
	// for other requests or if the client is unknown.
	Subscriber netip.Addr
}

// IsReserved reports whether only the connections reserved for locks remain. In that case, only renewals and releases may wait.
func (p Pressure) IsReserved() bool {
	return p.Listener.Used > p.Listener.unreserved() || p.Address.Used > p.Address.unreserved()
}

// IsCrowded reports whether too few connections are left for a forwarded request to begin a long wait.
func (p Pressure) IsCrowded() bool { return p.Listener.isCrowded() || p.Address.isCrowded() }
