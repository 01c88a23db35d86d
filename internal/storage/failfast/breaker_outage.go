package failfast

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
	noted  time.Time     // time at which cause was set
	logged []string      // the kinds of causes logged so far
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

	first := &outage{cause: err, noted: time.Now(), logged: []string{kindOf(err)}, over: make(chan struct{})}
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
	kind := kindOf(err)
	isNew := len(o.logged) < maxLoggedCauses && !slices.Contains(o.logged, kind)
	if isNew {
		next.logged = append(slices.Clone(o.logged), kind)
	}
	if c.outage.CompareAndSwap(o, next) && isNew {
		c.log.Error(c.messages.stillDown, "error", err)
	}
}

// timeoutText matches the timeout errors of contexts, sockets, go-redis's pool and batches.
const timeoutText = `(deadline exceeded|i/o timeout|pool timeout|timed out( in the queue)?)`

var (
	timeoutEnding = regexp.MustCompile(timeoutText + `$`)
	varyingText   = regexp.MustCompile(`^.*` + timeoutText + `;|\d+`)
)

// kindOf returns err's text without the parts that differ between attempts: ports, durations, and the timeout that
// precedes any advice.
func kindOf(err error) string { return varyingText.ReplaceAllString(err.Error(), "") }

// isBareTimeout reports whether err is a timeout that has no advice and doesn't point to DNS. Any earlier cause is
// more informative.
func isBareTimeout(err error) bool {
	_, isLookup := errors.AsType[*net.DNSError](err)
	return !isLookup && timeoutEnding.MatchString(err.Error())
}
