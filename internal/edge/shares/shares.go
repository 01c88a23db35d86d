// Package shares divides a limited number of places among clients, so that none can take them all.
package shares

// Shares counts who uses the places. A client may have at most three times as many as are free: alone,
// it gets three quarters of them. Callers must lock it.
type Shares[Client comparable] struct {
	Limit   int // places
	Used    int
	Clients map[Client]int // places used by each client
}

// New returns limit free places.
func New[Client comparable](limit int) Shares[Client] {
	return Shares[Client]{Limit: limit, Clients: map[Client]int{}}
}

// Take takes a place if the client may have one.
func (s *Shares[Client]) Take(client Client) bool {
	if s.Clients[client] >= 3*(s.Limit-s.Used) {
		return false
	}
	s.Used++
	s.Clients[client]++
	return true
}

// Release frees a place of the client.
func (s *Shares[Client]) Release(client Client) {
	s.Used--
	if s.Clients[client]--; s.Clients[client] == 0 {
		delete(s.Clients, client)
	}
}
