package admission

import (
	"errors"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// MaxAwaitingKeys limits how many renewals may wait for an issuer's signing keys. Anyone can exhaust this limit by
// sending tokens with made-up key ids, so it is kept separate from the limit in [Patience].
func MaxAwaitingKeys() int64 { return int64(shares.ForUnknownKeys(clientconn.PublicLimit())) }

// keyRetryInterval is the delay between attempts to verify a token. Retries are cheap, since no signature is checked
// while the signing key is unknown.
const keyRetryInterval = 100 * time.Millisecond

// verifyWithRetry is like verify, but lets a renewal wait if its credential can't be verified yet. That happens when
// the issuer has just added the signing key, or when the registry is stale or not yet loaded. See [Patience] for why
// renewals wait.
//
// The timeout doesn't depend on the lease's TTL, because the TTL is in the body, which is read only after authentication.
func (a *Admission) verifyWithRetry(c *fasthttp.RequestCtx, credential []byte) (request.Caller, error) {
	r := request.RecordOf(c)
	caller, err := a.verify(c, credential, true)
	if !isNewKey(err) || r.Operation != lockcore.Renew.String() || a.Patience == nil {
		return caller, err
	}

	limit := MaxAwaitingKeys()
	if !request.MayWait(c) { // keep forged renewals from using up the connections reserved for lock requests
		limit = max(1, limit/8)
	}

	defer a.AwaitingKeys.Add(-1)
	if a.AwaitingKeys.Add(1) > limit {
		return caller, err
	}

	// Retry until a key set refresh finds the key, the wait times out, or the client disconnects.
	for isNewKey(err) && time.Since(r.Time) < RenewPatience && !HasDisconnected(c) {
		time.Sleep(keyRetryInterval)
		caller, err = a.verify(c, credential, true)
	}
	return caller, err
}

// isNewKey reports whether a credential couldn't be verified because its signing key is unknown and may be new.
func isNewKey(err error) bool {
	p, ok := errors.AsType[*request.ErrorResponse](err)
	return ok && p.Unverified != nil && p.Unverified.NewKey
}

// isRegistryUnread reports whether a credential couldn't be checked because the registry can't be read.
func isRegistryUnread(err error) bool {
	p, ok := errors.AsType[*request.ErrorResponse](err)
	return ok && p.Unverified != nil && registry.IsUnread(p.Unverified)
}

// isIssuersNewKey is like isNewKey, but also requires that the token's issuer is listed in the policy.
func isIssuersNewKey(err error) bool {
	p, ok := errors.AsType[*request.ErrorResponse](err)
	return ok && isNewKey(p) && p.Unverified.Issuer != ""
}
