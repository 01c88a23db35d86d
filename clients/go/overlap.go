package locks

import (
	"context"
	"fmt"
	"maps"
	"time"
)

// noGatewayIndex tells overlap.await not to wait for any particular gateway.
const noGatewayIndex = -1

var errSilent = fmt.Errorf("no response after %v", failoverTimeout)

// overlap sends one renewal to several gateways, so that a holder does no worse than with the best of them alone.
//
// A client can't tell a slow gateway from a frozen one. Giving up early would never let the slow one finish, and waiting
// for the frozen one would use up the lease. So a request to a silent gateway stays open for its usual timeout, while the
// others are tried and retried. That's safe, because renewals are idempotent.
type overlap struct {
	lease   *Lease
	request request
	order   []int

	isOpen   []bool       // indexed like the URLs; true while a request to that gateway is in flight
	outcomes chan outcome // buffered, so that a request never blocks
	failed   failures
	verdict  *outcome // the success or lock_ownership_lost that ends the renewal; nil until there is one
}

// outcome is the result of a request to one gateway.
type outcome struct {
	index int
	took  time.Duration
	err   error
}

func newOverlap(l *Lease, r request) *overlap {
	order := l.client.gateways.order()
	return &overlap{lease: l, request: r, order: order, isOpen: make([]bool, len(order)), outcomes: make(chan outcome, len(order))}
}

// send tries each gateway that has no open request, and moves on when it fails or stays silent. Open requests last until
// ctx is done.
func (o *overlap) send(ctx context.Context) error {
	for _, index := range o.order {
		if o.verdict != nil || ctx.Err() != nil {
			break
		}
		if o.isOpen[index] {
			continue
		}

		o.open(ctx, index)
		o.await(ctx, index, failoverTimeout)
		if o.isOpen[index] && o.verdict == nil && ctx.Err() == nil {
			o.noteFailure(index, errSilent)
		}
	}

	switch {
	case o.verdict != nil:
		o.lease.client.gateways.noteSpeed(o.verdict.index, o.verdict.took, 0)
		o.lease.client.switchGateway(ctx, o.order[0], o.verdict.index, o.failed)
		return o.verdict.err
	case len(o.failed) == 0: // the lease ended during the first request
		return ctx.Err()
	}
	return o.failed.summary()
}

// pause waits for d, unless an open request ends the renewal first.
func (o *overlap) pause(ctx context.Context, d time.Duration) { o.await(ctx, noGatewayIndex, d) }

func (o *overlap) open(ctx context.Context, index int) {
	r := o.request
	r.header = maps.Clone(r.header)
	r.only = o.lease.client.at(index)

	o.isOpen[index] = true
	o.lease.renewals.Go(func() {
		sent := time.Now()
		_, err := o.lease.extend(ctx, r)
		o.outcomes <- outcome{index, time.Since(sent), err}
	})
}

// await collects outcomes for up to d. It returns early if there is a verdict, or if the gateway at index has failed.
func (o *overlap) await(ctx context.Context, index int, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()

	for {
		select {
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		case got := <-o.outcomes:
			o.isOpen[got.index] = false
			if got.err == nil || isLost(got.err) {
				o.verdict = &got
				return
			}

			o.noteFailure(got.index, got.err)
			if got.index == index {
				return
			}
		}
	}
}

// noteFailure records a failure in the lease immediately, because the lease may end before every gateway has been tried.
func (o *overlap) noteFailure(index int, err error) {
	o.failed = o.failed.with(failure{index, hostOf(o.lease.client.gateways.urls[index]), err})
	o.lease.setRenewalError(o.failed.summary())
}
