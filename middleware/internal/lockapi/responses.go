package lockapi

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/text/jsonline"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

// respond writes the response to a valid, counted request.
func respond(c *fasthttp.RequestCtx, op lockcore.Op, d store.Decision) error {
	r := request.RecordOf(c)
	status := fiber.StatusOK
	var body lockBody

	switch d.Lease.Verdict {
	case lockcore.Granted, lockcore.TakenOver, lockcore.Extended:
		// Convert the expiry to the gateway's clock. The store made its decision after r.Sent, so counting from r.Sent
		// never overestimates the lease. Just before the response is sent, the Observer checks that LeaseEnd hasn't
		// passed.
		r.LeaseEnd = r.Sent.Add(d.Lease.ExpiresAt.Sub(d.At))
		if op == lockcore.Acquire {
			status = fiber.StatusCreated
		}
		if d.Turn.Slot > 0 { // each slot has its own key, which the client needs to renew and release it
			request.SetHeader(c, fiber.HeaderLocation, "/locks/"+r.LockKey+"/lease")
		}
		body = lockBody{ExpiresAt: string(r.ExpiresAt), FencingToken: r.FencingToken, Job: newJobBody(r, d)}
	case lockcore.Released:
		c.SetStatusCode(fiber.StatusNoContent)
		return nil
	case lockcore.Observed:
		if !d.Lease.Held() {
			request.WriteJSON(c, status, []byte(`{"held":false}`))
			return nil
		}
		body = newLockBody("", d.Lease)
	case lockcore.LockHeld:
		return lockHeld(d)
	case lockcore.Changed:
		return &request.ErrorResponse{
			Status: fiber.StatusPreconditionFailed, Code: protocol.CodeLockChanged,
			Text: "This lease has ended or the lock now has another owner, so nothing was freed.",
		}
	case lockcore.OwnershipLost:
		return &request.ErrorResponse{
			Status: fiber.StatusConflict, Code: protocol.CodeOwnershipLost,
			Text: "This lock token does not own the lock, or its lease can no longer be extended: stop the work it protects.",
		}
	case lockcore.LimitReached:
		return tooManyLeases(r, d)
	case lockcore.NoResult: // a list command returns a page instead of a verdict
		if d.Page != nil {
			request.WriteJSON(c, status, encode(newPageBody(d.Page)))
			return nil
		}
		return errors.New("the store returned no result for a command")
	}

	request.SetHeader(c, "Etag", `"`+strconv.FormatInt(r.FencingToken, 10)+`"`) // a force release with this tag in If-Match frees only this lease
	request.WriteJSON(c, status, encode(body))
	return nil
}

// tooManyLeases returns the error for an acquire by a project that has reached max_leases.
func tooManyLeases(r *request.Record, d store.Decision) *request.ErrorResponse {
	text := fmt.Sprintf("The project holds %d locks, the maximum that its policy allows. Release some, or raise the project's 'max_leases' limit.", d.Lease.Leases)
	if d.Lease.Leases == 1 {
		text = "The project holds 1 lock, the maximum that its policy allows. Release it, or raise the project's 'max_leases' limit."
	}
	return &request.ErrorResponse{Status: fiber.StatusTooManyRequests, Code: protocol.CodeLeaseLimit, Text: text, Job: newJobBody(r, d), Limit: limitdef.MaxLeases}
}

// lockHeld returns the error for an acquire when another owner holds the lock.
func lockHeld(d store.Decision) *request.ErrorResponse {
	p := &request.ErrorResponse{
		Status: fiber.StatusConflict, Code: protocol.CodeLockHeld, Text: "Another owner holds this lock.",
		RetryAfter: ratelimit.CeilSeconds(d.Lease.AvailableAt().Sub(d.At)),
	}
	switch {
	case d.Turn.Ended:
		p.Text = textWaitEnded
		p.RetryAfter = 1
	case d.Lease.Reserved():
		p.Text = "This lock is reserved for the next client in the queue."
	case d.Turn.Slot > 0:
		p.Text = "All of this lock's slots are held by other owners."
	}

	if !d.Lease.Held() { // the lock is free, but others are ahead; happens only if the store has no wait queues
		p.AvailableAt = protocol.Timestamp(d.At)
		return p
	}

	p.AvailableAt = protocol.Timestamp(d.Lease.AvailableAt())
	p.Holder = d.Lease.Holder
	p.AcquiredAt = protocol.Timestamp(d.Lease.AcquiredAt)
	return p
}

// lockBody describes a held lock. Acquire and renewal responses describe it only by its expiry and fencing token.
type lockBody struct {
	Key          string `json:"key,omitempty"`
	Held         bool   `json:"held,omitempty"`
	ExpiresAt    string `json:"expires_at"`
	FencingToken int64  `json:"fencing_token"`
	Holder       string `json:"holder,omitempty"`
	AcquiredAt   string `json:"acquired_at,omitempty"`
	Waiting      int    `json:"waiting,omitempty"`

	Job *request.JobBody `json:"job,omitempty"`
}

func newLockBody(key string, lease lockcore.Result) lockBody {
	return lockBody{
		Key: key, Held: true, ExpiresAt: protocol.Timestamp(lease.ExpiresAt), FencingToken: lease.FencingToken,
		Holder: lease.Holder, AcquiredAt: protocol.Timestamp(lease.AcquiredAt), Waiting: lease.Waiting,
	}
}

type pageBody struct {
	Locks      []lockBody `json:"locks"`
	NextCursor string     `json:"next_cursor"`
}

func newPageBody(page *store.Page) pageBody {
	body := pageBody{Locks: make([]lockBody, len(page.Locks)), NextCursor: page.Next}
	for i, lock := range page.Locks {
		body.Locks[i] = newLockBody(lock.Key, lock.Result)
	}
	return body
}

func encode(body any) []byte { return bytes.TrimSuffix(jsonline.Encode(body), []byte("\n")) }
