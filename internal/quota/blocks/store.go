package blocks

import (
	"context"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	lifetime  = time.Second // time from a block's last refill to its return
	maxBlocks = 10_000      // largest number of blocks; the requests of further projects go to the store
)

// Store wraps a store, and decides forwarded requests from blocks where it can.
type Store struct {
	store.Store
	timeout  time.Duration // time limit for returning one block
	admitted func()        // called for each request that is admitted from a block

	mu      sync.Mutex // also guards the blocks themselves
	blocks  map[key]*block
	closed  bool
	returns sync.WaitGroup // running calls that return the rest of a block to the store
}

// key identifies a block. It has the limit, so that a changed one applies at once.
type key struct {
	project uuid.UUID
	limit   int64
}

// New wraps s. It calls admitted for each request that it admits from a block.
func New(s store.Store, timeout time.Duration, admitted func()) *Store {
	return &Store{Store: s, timeout: timeout, admitted: admitted, blocks: map[key]*block{}}
}

// Decide implements store.Store. No request waits for another one.
func (s *Store) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if command.Op != lockcore.NoOp || !canHaveBlock(charge) {
		return s.Store.Decide(ctx, charge, command)
	}

	// Admit the request from the block if possible. But if the block needs a refill, the request goes to the store,
	// which counts the refill along with it.
	now := time.Now()
	s.mu.Lock()
	b := s.blockOf(key{charge.Project, charge.Limit})
	charge.Ahead = b.startRefill(now)
	if charge.Ahead == 0 && b.canAdmit(now) {
		defer s.mu.Unlock()
		return s.admitFrom(b, now), nil
	}
	s.mu.Unlock()

	return s.ask(ctx, b, charge)
}

func canHaveBlock(charge ratelimit.Charge) bool {
	isLargeEnough := ratelimit.LargestBlock(charge.Limit, 1) > 0
	return charge.Counter == ratelimit.Requests && isLargeEnough && charge.IsPlain()
}

// blockOf returns the block for a key. If there are too many blocks or the store is closed, it returns a temporary
// one, which serves only this request and so stays empty.
func (s *Store) blockOf(k key) *block {
	if b := s.blocks[k]; b != nil {
		return b
	}

	b := &block{limit: k.limit}
	if !s.closed && len(s.blocks) < maxBlocks {
		b.expiry = time.AfterFunc(lifetime, func() { s.expire(k, b) })
		s.blocks[k] = b
	}
	return b
}

func (s *Store) admitFrom(b *block, now time.Time) store.Decision {
	s.admitted()
	return b.admit(now)
}

// ask sends a request to the store. If the store refuses it or fails, ask still admits it if the block has a request
// left.
func (s *Store) ask(ctx context.Context, b *block, charge ratelimit.Charge) (store.Decision, error) {
	r := reply{sent: time.Now()}
	d, err := s.Store.Decide(ctx, charge, lockcore.Command{Op: lockcore.NoOp})

	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if charge.Ahead > 0 {
		b.endRefill(err)
	}
	if err == nil {
		r.received = now
		r.at = d.At
		r.quota = d.Quota
		d.Quota = b.add(r)
	}

	isAdmitted := err == nil && d.Quota.Admitted
	if !isAdmitted && b.canAdmit(now) {
		return s.admitFrom(b, now), nil
	}
	return d, err
}

// expire returns the rest of a block to the store, and forgets the block. A project that is still busy keeps its empty
// block with the measured rate, so that its next burst gets a whole block at once.
func (s *Store) expire(k key, b *block) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.blocks[k] != b {
		return
	}

	s.returnUnused(k, b)
	isBusy := b.rate.perSecond(time.Now()) >= busyRate
	if isBusy || b.isRefilling { // the requests that a running refill gets will have to be returned later
		b.expiry.Reset(lifetime)
	} else {
		delete(s.blocks, k)
	}
}

// returnUnused empties a block, and then tells the store in the background. It never tries twice: the store may have
// applied the first attempt, and would then take back requests that were admitted.
func (s *Store) returnUnused(k key, b *block) {
	rest := ratelimit.Peek(k.project, ratelimit.Requests)
	rest.Unused, rest.CountedIn = b.empty()
	if rest.Unused == 0 {
		return
	}

	s.returns.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
		defer cancel()
		_, _ = s.Store.Decide(ctx, rest, lockcore.Command{Op: lockcore.NoOp}) // the store's metrics and log show a failure
	})
}

// Close returns all blocks, and then closes the store.
func (s *Store) Close() error {
	s.mu.Lock()
	s.closed = true
	for k, b := range s.blocks {
		b.expiry.Stop()
		s.returnUnused(k, b)
	}
	clear(s.blocks)
	s.mu.Unlock()

	s.returns.Wait()
	return s.Store.Close()
}
