package store

import (
	"errors"
	"net"
	"regexp"
	"slices"
	"time"
)

// outage describes why a circuit is open. It's never modified, so that requests can read it without a lock.
type outage struct {
	cause  error
	noted  time.Time     // when cause was set
	logged []string      // the causes logged so far, without their numbers
	over   chan struct{} // closed when the part recovers
}

// maxLoggedCauses limits the log lines for one outage.
const maxLoggedCauses = 10

// set opens the circuit if err is an outage and closes it otherwise. It logs state changes.
func (c *circuit) set(err error) {
	if !isOutage(err) {
		if o := c.outage.Swap(nil); o != nil {
			close(o.over)
			c.log.Info(c.messages.recovered)
		}
		return
	}

	if o := c.outage.Load(); o != nil {
		c.updateCause(o, err)
		return
	}

	first := &outage{cause: err, noted: time.Now(), logged: []string{withoutNumbers(err)}, over: make(chan struct{})}
	if c.outage.CompareAndSwap(nil, first) {
		c.log.Error(c.messages.down, "error", err)
	}
}

// updateCause replaces an outage's cause at most once per probeInterval, and logs each kind of cause once. The cause can
// change, as when a server comes up and rejects the password.
func (c *circuit) updateCause(o *outage, err error) {
	if time.Since(o.noted) < probeInterval || isBareTimeout(err) {
		return
	}

	next := &outage{cause: err, noted: time.Now(), logged: o.logged, over: o.over}
	kind := withoutNumbers(err)
	isNew := len(o.logged) < maxLoggedCauses && !slices.Contains(o.logged, kind)
	if isNew {
		next.logged = append(slices.Clone(o.logged), kind)
	}
	if c.outage.CompareAndSwap(o, next) && isNew {
		c.log.Error(c.messages.stillDown, "error", err)
	}
}

var numbers = regexp.MustCompile(`\d+`)

// withoutNumbers returns err's text without the ports and durations that differ between attempts.
func withoutNumbers(err error) string { return numbers.ReplaceAllString(err.Error(), "") }

// timeoutEnding matches the timeouts of contexts, sockets, go-redis's pool and batches, unless advice follows them.
var timeoutEnding = regexp.MustCompile(`(deadline exceeded|i/o timeout|pool timeout|timed out( in the queue)?)$`)

// isBareTimeout reports whether err is a timeout that has no advice and doesn't point to DNS. Any earlier cause is
// more informative.
func isBareTimeout(err error) bool {
	_, isLookup := errors.AsType[*net.DNSError](err)
	return !isLookup && timeoutEnding.MatchString(err.Error())
}
