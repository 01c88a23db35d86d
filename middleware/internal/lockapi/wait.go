package lockapi

import (
	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

// headerPosition reports the 1-based queue position of a client that didn't get the lock.
const headerPosition = "X-Volcano-Lock-Position"

// Messages that explain why a wait ended early.
const (
	textWaitEnded    = "The wait was canceled because a release request used the same lock token. To wait again, use a new lock token."
	textDisconnected = "The client closed its connection, so it didn't get the lock. Keep the connection open while you wait."
	textStopping     = "This gateway is shutting down. Repeat the request to keep waiting."
)

// countAndWait counts the request and applies its command. An acquire with "Prefer: wait" also
// waits for its lock, unless too many requests are waiting.
func (l Locks) countAndWait(c *fiber.Ctx, caller *request.Caller, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if l.Queues == nil { // an app that assembles Locks itself may not need waiting
		return l.Count(c.Context(), caller, charge, command)
	}
	if command.Op == lockcore.Release {
		l.Queues.cancel(charge.Project, command.Key, command.Waiter)
	}

	if command.Op != lockcore.Acquire {
		return l.Count(c.Context(), caller, charge, command)
	}

	longest, _ := admission.PreferredWait(c.Context())

	// The client may already be gone, for example if this gateway was frozen. If it lists other gateways, it may have
	// taken and released the lock there. Other clients that don't wait may have closed only their half of the connection.
	if (longest > 0 || listsGateways(c)) && admission.HasDisconnected(c.Context()) {
		return l.refuseDisconnected(c, caller, charge)
	}
	if longest == 0 {
		return l.tryOnce(c, caller, charge, command)
	}
	if !request.MayWait(c.Context()) {
		return l.Count(c.Context(), caller, charge, command)
	}

	// Join the local queue before calling the store. Otherwise the request could miss a notification that the lock is
	// reserved for it.
	e := l.Queues.join(charge.Project, slots.RangeOf(command.Key, command.Slots), command.Waiter)
	if e == nil { // too many requests are waiting, so try once without waiting
		return l.tryOnce(c, caller, charge, command)
	}
	if l.Lines == nil { // the store doesn't issue tickets, so order the requests locally
		e.setTicket(e.localTicket())
	}

	w := waiter{locks: l, c: c, record: request.RecordOf(c.Context()), entry: e, timeout: longest, charge: charge, command: command}
	w.isInProcess = request.InProcessOf(c.Context()) != nil
	defer w.leave()
	return w.acquire(caller)
}

// refuseDisconnected counts and refuses an acquire whose client has disconnected, without taking the lock.
func (l Locks) refuseDisconnected(c *fiber.Ctx, caller *request.Caller, charge ratelimit.Charge) (store.Decision, error) {
	return l.countAndRefuse(c, caller, charge, textDisconnected)
}

// countAndRefuse counts an acquire and refuses it regardless of the lock's state.
func (l Locks) countAndRefuse(c *fiber.Ctx, caller *request.Caller, charge ratelimit.Charge, text string) (store.Decision, error) {
	d, err := l.Count(c.Context(), caller, charge, lockcore.Command{Op: lockcore.NoOp})
	if err != nil {
		return d, err
	}

	return d, &request.ErrorResponse{
		Status: fiber.StatusConflict, Code: protocol.CodeLockHeld, RetryAfter: 1, AvailableAt: protocol.Timestamp(d.At), Text: text,
	}
}
