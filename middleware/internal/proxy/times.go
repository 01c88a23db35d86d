package proxy

import "time"

// times breaks an exchange's duration down into queue time and upstream time. The remainder is gateway overhead.
type times struct {
	queue    time.Duration // time spent waiting for slots
	body     time.Duration // time spent buffering the body or waiting for it after 100 Continue; counts as part of the upload
	upstream time.Duration // time from acquiring slots to receiving the response head; 0 if no attempt was made
	fence    time.Duration // time spent rechecking the fence in the store; not counted as upstream time

	wasRefused bool // true if the gateway refused the request just before an attempt
}

// elapsed returns the time since the request arrived. It is cheaper than time.Now, which reads two clocks.
func (x *exchange) elapsed() time.Duration { return time.Since(x.started) }

// timeQueue calls acquireAllSlots and records any wait as queue time.
func (x *exchange) timeQueue() error {
	began := x.elapsed()
	err := x.acquireAllSlots()
	if x.hasWaited || err != nil {
		x.times.queue += max(1, x.elapsed()-began)
	}
	return err
}

// noteUpstreamTime records how long the upstream took. The began parameter is x.elapsed() from just before the first attempt.
func (x *exchange) noteUpstreamTime(began time.Duration) {
	if x.times.wasRefused && !x.sendStarted { // nothing was sent, so don't attribute the failure to the instance
		x.record.Upstream = ""
		return
	}

	x.times.upstream = max(1, x.elapsed()-began-x.times.fence) + x.times.body
}
