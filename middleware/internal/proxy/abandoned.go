package proxy

import "io"

// This file handles client disconnects. On a route with a cost, an exchange may keep running without its client until
// the cost is known. Such an exchange is called "abandoned"; see the lifetime package. It keeps its slot but no longer
// counts against GATEWAY_UPSTREAM_CAPACITY.

// maxAbandoned returns the maximum number of slots that abandoned exchanges may hold, given the total. The limit keeps
// a hung route from tying up the slots that other routes need.
func maxAbandoned(slots int) int64 { return int64(max(1, slots/4)) }

// beginAttempt is called before the request is written to a connection. It returns an error if the client disconnected
// during an earlier attempt.
func (x *exchange) beginAttempt() error {
	if x.isPriced() && !x.lifetime.AwaitCost(&x.route.service.abandoned[x.kind]) {
		return errClientLeft
	}
	return nil
}

func (x *exchange) isAbandoned() bool {
	_, ok := x.lifetime.Abandoned()
	return ok
}

// handleDisconnect cancels the exchange after a client disconnect, unless the exchange is allowed to keep running to
// learn its cost. It reports whether the exchange continues. It is safe to call repeatedly and from any goroutine.
func (x *exchange) handleDisconnect() (continues bool) {
	continues = x.lifetime.ClientLeft(errClientLeft, func(isResponding bool) {
		switch {
		case isResponding: // a blocked write to the client would waste the time left to read the cost
			x.interruptWrite()
		case x.kind != kindUpload || x.sent.Load():
			// Tell the traffic monitor now, rather than once the cost is known, so that it detects a hung upstream
			// promptly. Unfinished uploads are excluded: their clients weren't waiting for a response yet, so the
			// disconnect isn't a sign of a slow upstream.
			x.record.NoteClientLeft()
		}
	})

	if continues { // free the upstream's capacity for requests that still have a client
		x.clientSeemsGone.Store(true)
		x.releaseCapacity()
	}
	return continues
}

// handleFailedUpload handles a truncated or oversized request body. It cancels the exchange, unless the upstream is
// already sending a response whose body contains the cost. That case is treated as a client disconnect so that the
// gateway can still read the cost. Otherwise a client could avoid the real charge by aborting its upload just before
// the cost arrives.
func (x *exchange) handleFailedUpload(cause error) {
	if x.lifetime.AwaitsBody() {
		x.handleDisconnect()
	} else {
		x.cancel(cause)
	}
}

// drainBody reads and discards the undelivered remainder of the response body if it may contain the cost.
func (x *exchange) drainBody() {
	hasMore := !x.body.isComplete && !x.body.isOver
	if x.bill.costFollows() && hasMore && x.lifetime.Err() == nil && x.handleDisconnect() {
		_, _ = io.Copy(io.Discard, &x.body) // endBill checks whether the body was complete
	}
}

// respondAfterDisconnect gives fasthttp an empty response so that the handler can return. It is used when the client
// has disconnected but the gateway still has to read the cost from the upstream's response body.
//
// The request is audited now, with errClientLeft. The upstream's body is drained later, when fasthttp closes the
// emptyDownload. Draining it here would inflate the measured time to headers.
func (x *exchange) respondAfterDisconnect() {
	x.record.Code = errClientLeft.Code
	x.client.SetStatusCode(errClientLeft.Status)
	x.client.SetConnectionClose()

	x.openBody()
	x.startStreaming()
	x.client.Response.SetBodyStream(emptyDownload{x}, 0)
}

// emptyDownload is an empty response body. Like the download type, it ends the exchange when it is closed.
type emptyDownload struct{ x *exchange }

func (emptyDownload) Read([]byte) (int, error) { return 0, io.EOF }

func (d emptyDownload) Close() error {
	d.x.end()
	return nil
}
