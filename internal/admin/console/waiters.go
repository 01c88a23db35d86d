package console

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
)

const maxRefusedClients = 10 // clients listed on a lock's page

// requester identifies the sender of a lock request.
type requester struct{ Name, KeyID, Client string }

func requesterOf(e *audit.Entry) requester {
	name := cmp.Or(e.Requester, e.Holder) // an event has a Requester only if the sender isn't the holder
	return requester{name, e.KeyID, e.Client}
}

// waitingClient is a client in a lock's queue.
type waitingClient struct {
	backend.Waiter
	requester // zero if the audit history has no request from this client
	Position  int
}

// refusedClient is a client that was refused because the lock was held, and that hasn't acquired it since.
type refusedClient struct {
	requester
	Times int
	Last  time.Time
}

// readQueue reads the lock's queue. If the lock itself isn't held, it reads the queue for the lock's slots instead.
func (c *Console) readQueue(ctx context.Context, data *lockData) {
	if c.Backend == nil || data.Invalid != nil || data.Problem != nil {
		return
	}

	lock := backend.LockID{Project: data.Project.ID, Key: data.Key}
	if _, slot := slots.Split(lock.Key); slot == 0 && !data.Lease.Held() {
		lock.Key = slots.Key(lock.Key, 1) // every waiter can use slot 1, so its queue includes all of them
		data.WaitsForSlots = true
	}

	waiters, err := c.Backend.Waiters(ctx, lock, data.Lease.At)
	data.QueueProblem = err
	for i, waiter := range waiters {
		data.Queue = append(data.Queue, waitingClient{Waiter: waiter, Position: i + 1})
	}
}

// nameWaiters identifies the waiting clients from the audit history, since the queue stores only their fingerprints.
func (data *lockData) nameWaiters(ctx context.Context, events []*audit.Entry) {
	if base, slot := slots.Split(data.Key); slot > 0 && len(data.Queue) > 0 { // requests that got no slot are recorded without a slot number
		query := audit.Query{ProjectID: data.Project.ID.String(), LockKey: base, Classes: []audit.Class{audit.Unchanged}, Limit: maxLockEvents}
		events = slices.Concat(events, data.History.find(ctx, query).Entries)
	}

	known := map[string]requester{}
	for _, e := range events {
		if e.Code == protocol.CodeLockHeld {
			known[e.Owner] = requesterOf(e)
		}
	}
	for i := range data.Queue {
		data.Queue[i].requester = known[data.Queue[i].Fingerprint]
	}
}

// refusedClients returns the most frequently refused clients. It excludes clients that are queued or that acquired the
// lock. They may only have been waiting, which the audit history also records as a refusal.
func refusedClients(events []*audit.Entry, line []waitingClient) []refusedClient {
	waited := map[string]bool{}
	for _, waiter := range line {
		waited[waiter.Fingerprint] = true
	}
	for _, e := range events {
		if e.Extends() && e.Owner != "" {
			waited[e.Owner] = true
		}
	}

	found := map[requester]refusedClient{}
	for _, e := range events {
		if e.Code == protocol.CodeLockHeld && !waited[e.Owner] {
			who := requesterOf(e)
			found[who] = refusedClient{who, found[who].Times + 1, e.End()}
		}
	}

	all := slices.SortedFunc(maps.Values(found), func(a, b refusedClient) int {
		return cmp.Or(cmp.Compare(b.Times, a.Times), b.Last.Compare(a.Last))
	})
	return all[:min(len(all), maxRefusedClients)]
}
