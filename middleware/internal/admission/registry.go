package admission

import (
	"bytes"
	"errors"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// ownerOf verifies a credential of any kind and returns its owner. Keys that the registry issued or adopted bypass the
// credential cache, so restoring one or changing its expiry takes effect immediately. The revoked result covers only
// the registry; the policy may also revoke a key. If mayWait is true, ownerOf may block while the registry looks up an
// unknown key.
//
// If err is [registry.ErrMayBeAdopted], p.Kind still shows whether the credential looks like a platform token.
func (a *Admission) ownerOf(credential []byte, mayWait bool) (p auth.Principal, revoked bool, err error) {
	p, revoked, err = a.Registry.VerifyOrDefer(credential, mayWait)
	switch {
	case errors.Is(err, registry.ErrNotAKey):
		p, err = a.Credentials.Verify(credential)
	case errors.Is(err, registry.ErrMayBeAdopted):
		p, _ = a.Credentials.Verify(credential)
	}
	return p, revoked, err
}

// follow is like [auth.Cache.Follow], but works for any credential that ownerOf accepted.
func (a *Admission) follow(credential []byte) func() (auth.Principal, error) {
	if !a.Registry.Handles(credential) {
		return a.Credentials.Follow(credential)
	}

	key := bytes.Clone(credential)
	return func() (auth.Principal, error) { return a.Registry.Reverify(key) }
}

// checkKnown returns an *auth.Refusal if the project may be in the registry but the gateway hasn't loaded the registry
// yet. Until then, it can't tell whether the project is suspended or which keys are revoked.
func (a *Admission) checkKnown(project uuid.UUID) error {
	if a.Registry == nil {
		return nil
	}
	return a.Registry.CheckKnown(project)
}

// awaitRegistration waits for the next registry read if a denied project is unknown, and reports whether the read succeeded.
// An app signs a token right after it adds a customer, and that token's first request may reach another gateway.
func (a *Admission) awaitRegistration(c *fasthttp.RequestCtx, denied *policy.Project) bool {
	isUnknown := !denied.Listed() && !denied.Removed
	return isUnknown && a.Registry != nil && request.MayWait(c) && a.Registry.AwaitProjects()
}
