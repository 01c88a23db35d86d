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
	lifetime  = time.Second // unused requests go back to the store this long after the last refill
	maxBlocks = 10_000      // beyond this, requests from additional projects go straight to the store
)

// Store wraps a store and admits forwarded requests from blocks when possible.
type Store struct {
	store.Store
	timeout  time.Duration // timeout for returning a block
	admitted func()        // called for each request admitted from a block

	mu      sync.Mutex // also guards the blocks themselves
	blocks  map[key]*block
	closed  bool
	returns sync.WaitGroup // in-flight calls that return unused requests to the store
}

// key identifies a block. It includes the limit so that changes to the limit take effect immediately.
type key struct {
	project uuid.UUID
	limit   int64
}

// New wraps s. The admitted callback runs for each request that is admitted from a block.
func New(s store.Store, timeout time.Duration, admitted func()) *Store {
	return &Store{Store: s, timeout: timeout, admitted: admitted, blocks: map[key]*block{}}
}

// Decide implements store.Store. Requests never wait for each other's store calls.
func (s *Store) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if command.Op != lockcore.NoOp || !canHaveBlock(charge) {
		return s.Store.Decide(ctx, charge, command)
	}

	// Admit the request from the block if possible. If the block needs a refill, send the request to the store instead
	// and piggyback the refill on that call.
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
// block. A temporary block sees only one request, so it never looks busy and is never filled.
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

// ask sends a request to the store. If the store refuses it or fails, ask tries to admit it from the block instead.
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

// expire returns a block's unused requests to the store and deletes the block. A project that is still busy keeps the
// empty block and its measured rate, so that its next burst immediately gets a full-size block.
func (s *Store) expire(k key, b *block) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.blocks[k] != b {
		return
	}

	s.returnUnused(k, b)
	isBusy := b.rate.perSecond(time.Now()) >= busyRate
	if isBusy || b.isRefilling { // keep the timer running, in case the refill's requests go unused
		b.expiry.Reset(lifetime)
	} else {
		delete(s.blocks, k)
	}
}

// returnUnused empties a block and notifies the store in the background. It never retries: the store may have applied
// the first attempt, and a second one would refund requests that were actually admitted.
func (s *Store) returnUnused(k key, b *block) {
	rest := ratelimit.Peek(k.project, ratelimit.Requests)
	rest.Unused, rest.CountedIn = b.empty()
	if rest.Unused == 0 {
		return
	}

	s.returns.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
		defer cancel()
		_, _ = s.Store.Decide(ctx, rest, lockcore.Command{Op: lockcore.NoOp}) // failures appear in the store's metrics and log
	})
}

// Close returns all unused requests to the store and then closes it.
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
