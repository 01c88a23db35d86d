package middleware

import (
	"errors"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/lockcore"
)

// maxAwaitingKeys limits how many renewals may wait for a key set. It's separate from the limit of
// [Patience], because anyone can exhaust it by sending tokens with made-up key ids.
var maxAwaitingKeys = int64(shares.ForUnknownKeys(clientconn.PublicLimit()))

// keyRetryInterval is the time between two attempts to verify a token. They are cheap: no signature is checked while the key is
// unknown.
const keyRetryInterval = 100 * time.Millisecond

// verifyWithRetry is like verify, but lets a renewal wait if its token has an unknown signing key, which the
// issuer may have just added, or if the registry can't tell yet. See [Patience] for why renewals wait. The wait can't depend on the TTL, because the
// body is read only after the credential is accepted.
func (a *Admission) verifyWithRetry(c *fasthttp.RequestCtx, credential []byte) (Caller, error) {
	r := RecordOf(c)
	caller, err := a.verify(c, credential, true)
	if !isNewKey(err) || r.Operation != lockcore.Renew.String() || a.Patience == nil {
		return caller, err
	}

	limit := maxAwaitingKeys
	if !mayWait(c) { // so that forged renewals can't take all the connections that are reserved for locks
		limit = max(1, limit/8)
	}

	defer a.awaitingKeys.Add(-1)
	if a.awaitingKeys.Add(1) > limit {
		return caller, err
	}

	// Try again until a fetch of the key set has brought the key, the time is up, or the client has left.
	for isNewKey(err) && time.Since(r.Time) < renewPatience && !hasDisconnected(c) {
		time.Sleep(keyRetryInterval)
		caller, err = a.verify(c, credential, true)
	}
	return caller, err
}

// isNewKey reports whether a credential couldn't be verified because its signing key is unknown and may be new.
func isNewKey(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.unverified != nil && p.unverified.NewKey
}

// isRegistryUnread reports whether a credential couldn't be checked because the registry can't be read.
func isRegistryUnread(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.unverified != nil && registry.IsUnread(p.unverified)
}

// isIssuersNewKey is isNewKey for a token that names an issuer of the policy.
func isIssuersNewKey(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && isNewKey(p) && p.unverified.Issuer != ""
}
