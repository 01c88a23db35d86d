package upstream

import "time"

// An instance that fails quickly has few requests under way, so it would get most of them. The pool therefore counts
// failures, and passes over an instance that has clearly more than the others. Failures that all instances have are
// the requests' fault, and don't count.
const (
	failingAt  = 3           // failures, beyond the instance's successes and the failures of all others
	probePause = time.Second // between the requests that find out whether a failing instance has recovered
)

// Outcome says how an instance has handled a request. The zero value means that it's unknown.
type Outcome int

// The known outcomes.
const (
	Succeeded Outcome = iota + 1
	Failed
)

func (i *instance) isFailing() bool { return i.failures >= failingAt }

// isResting reports whether the instance is failing, and isn't due for another request.
func (i *instance) isResting() bool { return i.isFailing() && time.Now().Before(i.nextProbe) }

func (p *Pool) count(i *instance, outcome Outcome) {
	switch outcome {
	case Succeeded:
		i.failures = max(0, min(i.failures, failingAt)-1) // one success is enough to get requests again
	case Failed:
		i.failures++
		i.nextProbe = time.Now().Add(probePause)
		p.forgiveCommonFailure()
	}
}

// forgiveCommonFailure takes one failure from each instance, if all that could get a request have one.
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
