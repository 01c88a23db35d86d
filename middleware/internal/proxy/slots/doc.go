// Package slots limits the number of in-flight requests to an upstream and decides which waiting request goes next.
//
// Clients are served round-robin, oldest request first, and no client can take every slot. That is fair, but it
// collapses under overload: the queue grows until each request gets a slot just before its client gives up, and the
// upstream ends up working only for clients that have disconnected. Clients don't say how long they will wait, so the
// package infers it from wasted slots. The algorithm has no fixed durations, so it works equally well for fast and slow
// upstreams. Each gateway runs it separately for each upstream and kind of slot.
//
// # Algorithm
//
// A request's age is the time since it arrived. A request is lost if its client disconnects or it times out before the
// response ends. A lost request's slot is wasted if the request spent over a third of its age waiting; with a shorter
// wait, the queue isn't to blame.
//
//  1. The package tracks the last 16 slots given to queued requests. Once at least three of them are wasted, each
//     wasted slot marks a range of ages as "risky". The range runs from half the lost request's wait to 1.5 times its
//     age, and is merged with any existing range.
//  2. A free slot goes to the next client in the rotation that has a request outside the range. The oldest such
//     request gets it. Risky requests are skipped but never refused. If all requests are risky, the newest one gets
//     the slot.
//  3. Each end of the range moves inward by a twentieth of the elapsed time.
//  4. The client that wasted the slot may have a backlog: requests that have been queued since before it got the slot.
//     If so, the range applies only to that client's queue. Otherwise the range is stored for the upstream, but it
//     affects other clients only after a second client has widened it. One client therefore can't reorder another's
//     requests.
//
// Step 4 ignores requests that arrived later because they may be retries. If they counted, clients that retry
// immediately would always seem to have a backlog, and would never widen the upstream's range.
//
// For example, suppose clients give up after 10 s and their requests get a slot after 9 s. Ages from 4.5 to 15 s become
// risky, so younger requests go first. So does a request that has waited 20 s, from a worker with a long timeout.
//
// # Alternatives
//
// Serving the newest requests first after a fixed number of losses per second helps only fast upstreams. It also lets
// a search box that cancels its own requests change the order for everyone, so even workers with long timeouts fail.
//
// Learning from requests that are lost while queued creates a feedback loop: skipped requests time out, which causes
// more skipping. Only requests that used a slot count.
//
// # Limitations
//
//   - If several clients disconnect or time out after getting a slot, other clients' requests can also fail if they
//     have to wait for more than half their timeout.
//   - An upstream may deliver much less than its capacity if it has a single worker, if a few dozen addresses flood
//     it, or if its latency has a long tail and the clients' timeout is only three times the average.
//
// The algorithm is considered final, and scenarios_test.go contains the scenarios it must pass. If you find another
// weakness, add it to this list rather than adding a mechanism.
package slots
