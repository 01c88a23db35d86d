package proxy

import (
	"errors"
	"time"
)

// If more requests arrive than an upstream can serve, the queue grows until its oldest request gets a slot just before
// the client leaves. The upstream then works only for clients that have left. So while it's overloaded:
//
//   - Each client's slot goes to its newest request.
//   - If many clients wait, one rotation takes too long, so those without a fresh request are skipped.
//
// Only lost requests show an overload. A long queue doesn't, because a slow upstream with patient clients has one too.
// Refusing requests that have waited long, or always preferring fresh ones, would fail those clients.
const (
	overloadLosses = 3 // number of requests that have to be lost within overloadWindow
	overloadWindow = time.Second

	manyClients = 100                    // number of waiting clients above which some are skipped
	freshAge    = 500 * time.Millisecond // longest wait of a fresh request
)

// losses has the times at which the last requests were lost, the oldest first.
type losses [overloadLosses]time.Time

func (l *losses) add(now time.Time) {
	copy(l[:], l[1:])
	l[len(l)-1] = now
}

func (l *losses) showOverload(now time.Time) bool { return l[0].After(now.Add(-overloadWindow)) }

// noteLoss records that a request was lost. That says nothing about the load, unless other requests are waiting.
func (s *slots) noteLoss() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queues) > 0 {
		s.losses.add(time.Now())
	}
}

// noteIfLost is for an exchange that ends without a response, with or without a slot. It's lost if its client has left
// or it has timed out.
func (x *exchange) noteIfLost() {
	if cause := x.cancelled(); errors.Is(cause, errClientLeft) || errors.Is(cause, errResponseTimeout) {
		x.route.service.slots[x.kind].noteLoss()
	}
}
