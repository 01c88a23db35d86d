package admission

import (
	"sync"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

var onlyCount = lockcore.Command{Op: lockcore.NoOp}

// quotaStore implements quota.Store for a single API request. If the request has a fence, it also reads the lock that
// the fence refers to.
type quotaStore struct {
	admission *Admission
	record    *request.Record
	caller    *request.Caller
}

// quotaStorePool saves an allocation for each API request.
var quotaStorePool = sync.Pool{New: func() any { return new(quotaStore) }}

// newQuotaStore returns the store for one call of quota.Limiter.Admit. Call release afterward.
func (a *Admission) newQuotaStore(r *request.Record, caller *request.Caller) *quotaStore {
	s := quotaStorePool.Get().(*quotaStore) //nolint:errcheck,forcetypeassert // the pool has nothing else
	*s = quotaStore{admission: a, record: r, caller: caller}
	return s
}

func (s *quotaStore) release() {
	*s = quotaStore{}
	quotaStorePool.Put(s)
}

// readsWithCount reports whether the request has a fence whose lock is in the same store as the request counters.
func (a *Admission) readsWithCount(r *request.Record) bool {
	return r.FenceCheck != nil && a.RateLimitStore == nil
}

// Count implements quota.Store. It counts the request. The same store call also reads the fence's lock, if any, when
// the lock and the counters share a store and the only limit is the project's requests_per_minute. (Redis can't combine
// other limits with a lock command.) Otherwise, [quotaStore.Confirm] reads the lock later.
func (s *quotaStore) Count(charge ratelimit.Charge) (store.Decision, error) {
	if s.admission.readsWithCount(s.record) && charge.IsPlain() {
		return s.readLock(charge)
	}
	return s.admission.Attempt(s.record, charge, onlyCount)
}

// Confirm implements quota.Store. It checks the fence, reading the lock first unless Count already did.
func (s *quotaStore) Confirm() error {
	f := s.record.FenceCheck
	if f == nil {
		return nil
	}

	if f.Lease == nil {
		if d, err := s.readLock(ratelimit.Peek(s.caller.Project, ratelimit.Requests)); err != nil {
			return confirmFence(s.record, 0, d, request.Unavailable(err))
		}
	}
	return confirmFence(s.record, f.Token, *f.Lease, nil)
}

func (s *quotaStore) readLock(charge ratelimit.Charge) (store.Decision, error) {
	d, err := s.admission.Attempt(s.record, charge, s.record.FenceCheck.Read)
	if err == nil {
		s.admission.recordLease(s.record, s.caller, &d)
		s.record.FenceCheck.Lease = &d
	}
	return d, err
}
