// Package shares implements fair sharing of limited resources.
//
// The [Shares] type divides slots among clients so that no client can take them all. The [Tally] type divides
// connections among lock requests, subscriptions and upstreams, following the rules in rule.go. The limits for all
// other waiting requests are in waits.go.
package shares

// Shares tracks the slots each client holds. A client gets another slot only while it holds fewer than three times the
// number of free slots. For example, with 100 slots, a lone client stops at 75 because only 25 are then free. Shares
// isn't safe for concurrent use.
type Shares[Client comparable] struct {
	Limit   int            // number of slots
	Used    int            // number of slots in use
	Clients map[Client]int // number of slots that each client uses
}

// New returns a Shares with the given number of slots, all free.
func New[Client comparable](limit int) Shares[Client] {
	return Shares[Client]{Limit: limit, Clients: map[Client]int{}}
}

// Allows reports whether the client may have another slot.
func (s *Shares[Client]) Allows(client Client) bool {
	return IsWithinShare(s.Clients[client], s.Limit-s.Used)
}

// IsWithinShare reports whether a client may take another slot, given how many it has and how many are free.
func IsWithinShare(has, free int) bool { return has < 3*free }

// MostForOne returns how many of limit slots a lone client can take.
func MostForOne(limit int) int { return limit - limit/4 }

// Take takes a slot if the client may have one, and reports whether it did.
func (s *Shares[Client]) Take(client Client) bool {
	if !s.Allows(client) {
		return false
	}
	s.Used++
	s.Clients[client]++
	return true
}

// Release frees one of the client's slots.
func (s *Shares[Client]) Release(client Client) {
	s.Used--
	if s.Clients[client]--; s.Clients[client] == 0 {
		delete(s.Clients, client)
	}
}
