package shares

import "net/netip"

// Space is a number of connections, and how many of them are busy. The zero value has no limit.
type Space struct{ Size, Used int }

// unreserved returns how many of the listener's connections are left without the last sixteenth, which is kept for locks.
func (s Space) unreserved() int { return s.Size * 15 / 16 }

// isCrowded reports whether the three quarters of the listener in which forwarded requests may queue are used.
func (s Space) isCrowded() bool { return s.Used > s.Size*3/4 }

// Pressure says how many of the listener's connections are busy. It's what lets a holder renew its lease, whatever the API does.
//
// Each kind of waiting request has a limit, but those add up to more than the listener. So a request asks for the pressure
// before it begins anything that may last. It counts itself, so that requests which arrive together can't pass a threshold
// unnoticed.
type Pressure struct {
	Listener Space
	Address  Space      // the share of Client
	Client   netip.Addr // zero for a peer that may use the whole listener

	// Subscriber is the client for which such a peer asks for a subscription. It's zero for other requests, or if it's unknown.
	Subscriber netip.Addr
}

// IsReserved reports whether only the part for locks is left. Then only renewals and releases may wait.
func (p Pressure) IsReserved() bool {
	return p.Listener.Used > p.Listener.unreserved() || p.Address.Used > p.Address.unreserved()
}

// IsCrowded reports whether too few connections are left for a forwarded request to begin a long wait.
func (p Pressure) IsCrowded() bool { return p.Listener.isCrowded() || p.Address.isCrowded() }
