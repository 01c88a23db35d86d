package middleware

import (
	"errors"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/lockcore"
)

// maxAwaitingKeys bounds the renewals that wait for a key set. They have places of their own, because anyone can fill
// them with made-up key ids.
const maxAwaitingKeys = 256

// keyPause is the time between two attempts to verify. They cost no signature check while the key is unknown.
const keyPause = 100 * time.Millisecond

// verifyPatiently is verify, except that a renewal waits for a key that may be new, as it waits for the store: see
// [Patience]. Its TTL is unknown yet, because the body is read only after the credential.
func (a *Admission) verifyPatiently(c *fasthttp.RequestCtx, credential []byte) (Caller, error) {
	r := RecordOf(c)
	caller, err := a.verify(c, credential)
	if !isNewKey(err) || r.Operation != lockcore.Renew.String() || a.Patience == nil {
		return caller, err
	}
	defer a.awaitingKeys.Add(-1)
	if a.awaitingKeys.Add(1) > maxAwaitingKeys {
		return caller, err
	}
	for isNewKey(err) && time.Since(r.Time) < renewPatience && !hasLeft(c) {
		time.Sleep(keyPause)
		caller, err = a.verify(c, credential)
	}
	return caller, err
}

func isNewKey(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.unverified != nil && p.unverified.NewKey
}

// isIssuersNewKey is isNewKey for a token that names an issuer of the policy.
func isIssuersNewKey(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && isNewKey(p) && p.unverified.Issuer != ""
}
