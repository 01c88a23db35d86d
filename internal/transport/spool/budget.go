package spool

import (
	"sync"

	"github.com/project-locks/gateway/internal/transport/shares"
)

// budget divides one resource among owners. An owner has one account for its bodies that are arriving, and one per
// upstream for those that are complete. It's safe for concurrent use.
type budget struct {
	mu         sync.Mutex
	limit      int
	total      int
	byAccount  map[Owner]int
	byUpstream map[*shares.Group]int
}

func newBudget(limit int) *budget {
	return &budget{limit: limit, byAccount: map[Owner]int{}, byUpstream: map[*shares.Group]int{}}
}

// allows reports whether owner may have n more units for an arriving body.
func (b *budget) allows(owner Owner, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.allowsLocked(owner, n)
}

func (b *budget) allowsLocked(owner Owner, n int) bool {
	beforeLast := n - 1
	has := b.byAccount[owner.arriving()] + beforeLast
	free := b.limit - b.total - beforeLast
	if owner.Upstream == nil {
		return shares.IsWithinShare(has, free)
	}
	return shares.IsWithinShare(has+b.byAccount[owner], free) && b.byUpstream[owner.Upstream] < 7*free
}

// take takes one unit for an arriving body, and reports whether owner could have it.
func (b *budget) take(owner Owner) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	if !b.allowsLocked(owner, 1) {
		return false
	}
	b.add(owner.arriving(), 1)
	return true
}

// complete moves the n units of a body that has arrived to owner's account for its upstream.
func (b *budget) complete(owner Owner, n int) {
	if n == 0 {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.add(owner.arriving(), -n)
	b.add(owner, n)
}

func (b *budget) release(account Owner, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.add(account, -n)
}

func (b *budget) add(account Owner, n int) {
	b.total += n
	addTo(b.byAccount, account, n)
	if account.Upstream != nil {
		addTo(b.byUpstream, account.Upstream, n)
	}
}

func addTo[Key comparable](counts map[Key]int, key Key, n int) {
	counts[key] += n
	if counts[key] == 0 {
		delete(counts, key)
	}
}

func (b *budget) setLimit(limit int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.limit = limit
}

func (b *budget) used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.total
}
