package middleware

import (
	"context"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/embedded"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Refusal describes a refused request to a RenderFunc.
type Refusal = embedded.Refusal

// RenderFunc writes the response to a request that Protect or a guard has refused.
type RenderFunc = embedded.RenderFunc

// ErrDeclined is what a RenderFunc returns to have the gateway's own response sent.
var ErrDeclined = embedded.ErrDeclined

// StoppingKey is the key of a request's user value: a channel that is closed when the app stops accepting connections.
type StoppingKey = embedded.StoppingKey

// AdmittedFunc is called with the sender of each request that an app admits, unless the request is anonymous.
type AdmittedFunc func(*fiber.Ctx, Caller)

func (f AdmittedFunc) withRecord(c *fiber.Ctx, r *request.Record) {
	if caller, ok := callerIn(r); ok {
		f(c, caller)
	}
}

// RenderRefusals lets render write the refusals of Protect and the guards. Call it before either.
func (p *RequestPath) RenderRefusals(render RenderFunc) { p.embedded.RenderRefusals(render) }

// OnFirstRequest sets a function to call when an app's first request reaches Handler or a guard. It must not block, and
// may be called again. Set it before creating either.
func (p *RequestPath) OnFirstRequest(f func()) { p.embedded.OnFirstRequest(f) }

// Handler returns middleware that serves the lock and registry endpoints and passes other requests to the next handler.
func (p *RequestPath) Handler() fiber.Handler { return p.embedded.Handler() }

// Protect serves the lock and registry endpoints in an app, and applies the policy to its later handlers.
func (p *RequestPath) Protect(app *fiber.App, admitted AdmittedFunc) {
	p.embedded.Protect(app, admitted.withRecord)
}

// CheckGuards returns an error if a guard in app has neither Protect nor a root Handler before it. Call it after all
// routes are added.
func (p *RequestPath) CheckGuards(app *fiber.App) error { return p.embedded.CheckGuards(app) }

// GuardFor returns middleware that admits only callers that meet a requirement. If needs is nil, it admits any project
// credential except an anon key.
func (p *RequestPath) GuardFor(needs *policy.Requirement, admitted AdmittedFunc) fiber.Handler {
	return p.embedded.GuardFor(needs, admitted.withRecord)
}

// CloseHandlers makes Protect and the guards refuse new requests, waits for running ones until ctx ends, and ends
// their streams.
func (p *RequestPath) CloseHandlers(ctx context.Context) { p.embedded.Close(ctx) }

// HasRunningHandlers reports whether any handler behind Protect or a guard has yet to return.
func (p *RequestPath) HasRunningHandlers() bool { return p.embedded.HasRunningHandlers() }
