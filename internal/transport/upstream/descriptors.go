package upstream

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
)

// ErrNoDescriptor is returned by Connect when the pool isn't allowed to open any more connections.
var ErrNoDescriptor = errors.New("the upstreams have used up their share of file descriptors")

// Descriptors limits the total number of connections across several pools, including idle connections. It's safe for
// concurrent use.
//
// At the limit, it closes an idle connection from any pool to make way for a new one. The shares package decides which
// requests get a connection.
type Descriptors struct {
	limit int
	open  atomic.Int64 // connections that are open or being opened

	mu    sync.Mutex // must be acquired before any pool's mutex
	pools []*Pool    // pools that haven't been closed
}

// NewDescriptors returns a Descriptors that allows up to limit connections.
func NewDescriptors(limit int) *Descriptors { return &Descriptors{limit: limit} }

// NewPool returns an empty pool whose connections count toward d's limit.
func (d *Descriptors) NewPool(u URL) *Pool {
	p := newPool(u, d)

	d.mu.Lock()
	defer d.mu.Unlock()
	d.pools = append(d.pools, p)
	return p
}

func (d *Descriptors) forget(p *Pool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pools = slices.DeleteFunc(d.pools, func(other *Pool) bool { return other == p })
}

// Take reserves a descriptor for a new connection or a temporary file, and reports whether it succeeded.
func (d *Descriptors) Take() bool {
	d.mu.Lock()
	defer d.mu.Unlock()

	for int(d.open.Load()) >= d.limit {
		if !slices.ContainsFunc(d.pools, (*Pool).closeOldestIdle) {
			return false
		}
	}

	d.open.Add(1)
	return true
}

// Release returns a descriptor that d.Take reserved. It must not lock d.mu: the caller may hold a pool's mutex, so that
// would violate the lock order.
func (d *Descriptors) Release() { d.open.Add(-1) }

// closeOldestIdle closes the oldest idle connection to one of the instances, and reports whether there was one.
func (p *Pool) closeOldestIdle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, i := range p.instances {
		if len(i.idle) > 0 {
			i.idle[0].Abort()
			i.idle = slices.Delete(i.idle, 0, 1)
			return true
		}
	}
	return false
}
