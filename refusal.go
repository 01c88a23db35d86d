package gateway

import (
	"errors"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/middleware"
)

// Refusal is the error that [Config.ErrorHandler] receives. It's a copy, so changing it has no effect.
type Refusal struct {
	Status     int           // the status that the gateway would send, and that it audits
	Code       string        // machine-readable code, such as unauthorized or rate_limited
	Message    string        // explanation for the client; the wording may change
	RequestID  string        // request ID, as shown in the response and the audit log
	RetryAfter time.Duration // value of the Retry-After header; 0 if there is none
}

// Error returns the message.
func (r *Refusal) Error() string { return r.Message }

// Unwrap returns a [*fiber.Error] with the status and the message, so an app's existing error handler understands it.
func (r *Refusal) Unwrap() error { return fiber.NewError(r.Status, r.Message) }

// renderWith adapts [Config.ErrorHandler] to the request path.
func renderWith(handler fiber.ErrorHandler) middleware.RenderFunc {
	return func(c *fiber.Ctx, refused middleware.Refusal) error {
		refusal := Refusal(refused)
		err := handler(c, &refusal)
		if errors.Is(err, &refusal) {
			return middleware.ErrDeclined
		}
		return err
	}
}
