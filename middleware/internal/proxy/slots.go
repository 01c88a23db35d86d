package proxy

import (
	"errors"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
)

// Every exchange holds a slot for its kind. If GATEWAY_UPSTREAM_CAPACITY is set, it also holds a capacity slot, from a
// pool that all kinds share. When an exchange releases a slot, it reports how it ended. The slots package uses these
// outcomes to choose which queued request goes next.

// acquireSlots waits until the exchange may use the upstream. It returns an error if the request must not be sent.
func (x *exchange) acquireSlots() error {
	for {
		held := x.route.service.serviceSlots
		if err := x.timeQueue(); err != nil {
			return err
		}
		if x.hasWaited {
			if err := x.recheckAfterWait(); err != nil {
				return err
			}
		}

		if x.route.service.serviceSlots == held {
			err := x.rejectionError(x.entry.Send(x.route.share()))
			x.usesSlots.Store(err == nil)
			return err
		}

		// The route has moved to another upstream, which has slots of its own.
		x.releaseSlots()
		x.slot = slots.Slot{}
	}
}

// acquireAllSlots acquires a slot for the exchange's kind and a capacity slot. The order depends on the kind. Streams
// can keep their slots for hours, so the wait for a stream slot can be long and must not tie up a capacity slot.
func (x *exchange) acquireAllSlots() error {
	switch x.kind {
	case kindWebSocket, kindEventStream:
		return x.acquireStreamSlots()
	case kindPostStream:
		return x.acquirePostStreamSlots()
	case kindRequest, kindUpload:
	}

	if err := x.acquireCapacity(); err != nil {
		return err
	}
	return x.acquireSlotOfKind()
}

// acquireStreamSlots acquires the slot for the exchange's kind first, then capacity.
func (x *exchange) acquireStreamSlots() error {
	if x.acquireSlotOfKind() != nil {
		return errTooManyStreams
	}
	return x.acquireCapacity()
}

// acquirePostStreamSlots acquires the slots for a kindPostStream exchange. Like an ordinary request, it acquires capacity
// first, but it releases the capacity if it then has to wait for a kindPostStream slot.
func (x *exchange) acquirePostStreamSlots() error {
	if err := x.acquireCapacity(); err != nil {
		return err
	}
	if x.trySwapSlot(kindPostStream) {
		return nil
	}

	x.releaseCapacity()
	return x.acquireStreamSlots()
}

// acquire takes a slot, queueing if none is free. It fails instead of queueing when the listener is short of
// connections. Each queued request occupies a client connection, so the queue for a hung API could use them all up.
func (x *exchange) acquire(from *slots.Slots) (slots.Slot, error) {
	client := clientconn.Client(x.hops[0])
	if slot, ok := from.TryAcquire(client); ok {
		return slot, nil
	}
	if verdict := x.entry.Queue(x.route.share(), clientconn.PressureOn(x.clientConn)); verdict.Action != shares.Wait {
		x.proxy.warnAboutSpace(x.clientConn, x.route, verdict)
		return slots.Slot{}, errQueueFull
	}

	arrived := x.started.Add(x.times.body) // a long upload must not look like a long wait for the upstream
	slot, ok := from.Acquire(client, arrived, x.lifetime.OnCancel)
	if !ok {
		return slot, errNoSlot
	}
	x.hasWaited = x.hasWaited || slot.WasWaitedFor()
	return slot, nil
}

func (x *exchange) acquireCapacity() (err error) {
	capacity := x.route.service.capacity
	if capacity == nil {
		return nil
	}

	if x.capacity, err = x.acquire(capacity); err != nil {
		x.proxy.withoutCapacity.Add(1)
	}
	x.holdsCapacity.Store(err == nil)
	return err
}

func (x *exchange) acquireSlotOfKind() (err error) {
	if x.slot, err = x.acquire(x.route.service.slots[x.kind]); err != nil {
		x.proxy.withoutSlot[x.kind].Add(1)
		x.warnAboutSlots(x.kind)
	}
	return err
}

// noteIfClientLeft checks whether the client has disconnected, if the request had to queue. It runs when the response
// begins, because a fast upstream can respond before the supervisor notices the disconnect. The response is still
// forwarded in case the client only half-closed the connection.
func (x *exchange) noteIfClientLeft() {
	if x.hasWaited && (socket.Broken(x.clientConn) || x.hasJustClosed()) {
		x.clientSeemsGone.Store(true)
	}
}

// beginSubscription is called when the upstream accepts a WebSocket or responds to a GET with an event stream. From
// then on, the exchange doesn't count against upstream capacity, and a client disconnect is a normal way for it to end.
func (x *exchange) beginSubscription() {
	x.releaseCapacity()
	x.subscribed = true
}

// trySwapSlot tries to acquire a slot of kind k without blocking and reports whether it succeeded. On success, it
// releases the exchange's previous slot, if any.
func (x *exchange) trySwapSlot(k kind) (ok bool) {
	slot, ok := x.route.service.slots[k].TryAcquire(clientconn.Client(x.hops[0]))
	if !ok {
		x.warnAboutSlots(k)
		return false
	}

	x.slot.Release(x.outcome())
	x.slot = slot
	x.lifetime.MoveTo(&x.route.service.abandoned[k])
	return true
}

// releaseCapacity releases the exchange's capacity slot if it still holds one. It may be called from any goroutine, but
// not from an x.lifetime callback.
func (x *exchange) releaseCapacity() {
	if x.holdsCapacity.Swap(false) {
		x.capacity.Release(x.outcome())
	}
}

// releaseSlots releases all slots that the exchange holds.
func (x *exchange) releaseSlots() {
	outcome := slots.Finished
	if !x.subscribed {
		outcome = x.outcome()
	}

	x.slot.Release(outcome) // release this first, so the request that gets the capacity slot finds this one free too
	x.releaseCapacity()
}

// outcome returns the result to report when releasing a slot, based on the exchange's current state.
func (x *exchange) outcome() slots.Outcome {
	switch cause := x.lifetime.Err(); {
	case !x.usesSlots.Load():
		return slots.Unused
	case x.clientSeemsGone.Load(), errors.Is(cause, errClientLeft), errors.Is(cause, errIncompleteBody):
		return slots.Lost
	case x.timeout.isInconclusive(cause):
		return slots.Unused
	case errors.Is(cause, errResponseTimeout):
		return slots.Lost
	}
	return slots.Finished
}
