package upstream

import "time"

// The pool prefers the instance with the fewest in-flight requests. An instance that fails fast always has few, so it
// would attract most of the traffic. To prevent that, the pool counts failures and skips an instance that fails clearly
// more often than the others. Failures common to all instances don't count, because the requests themselves are
// probably at fault.
const (
	failureThreshold = 3           // failure count at which an instance is considered failing
	probePause       = time.Second // interval between requests that probe whether a failing instance has recovered
)

// Outcome describes how an instance handled a request. The zero value means unknown.
type Outcome int

// The known outcomes.
const (
	Succeeded Outcome = iota + 1
	Failed
)

func (i *instance) isFailing() bool { return i.failures >= failureThreshold }

// isBackingOff reports whether the instance is failing and its next probe isn't due yet.
func (i *instance) isBackingOff() bool { return i.isFailing() && time.Now().Before(i.nextProbe) }

// count updates an instance's failure count, raising it on failure and lowering it on success.
func (p *Pool) count(i *instance, outcome Outcome) {
	switch outcome {
	case Succeeded:
		i.failures = max(0, min(i.failures, failureThreshold)-1) // a single success brings the count below the threshold
	case Failed:
		i.failures++
		i.nextProbe = time.Now().Add(probePause)
		p.forgiveCommonFailure()
	}
}

// CountTimeout counts a failure for the instance that Connect was still trying when its request timed out.
func (p *Pool) CountTimeout(failed *ConnectError) {
	if failed.interrupted == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.count(failed.interrupted, Failed)
}

// forgiveCommonFailure subtracts one failure from each instance, if every usable instance has at least one.
func (p *Pool) forgiveCommonFailure() {
	for _, i := range p.instances {
		if i.failures == 0 && p.isUsable(i) {
			return
		}
	}

	for _, i := range p.instances {
		i.failures = max(0, i.failures-1)
	}
}
