package auth_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/auth"
)

// rotation is a fixture whose verifier fetches its keys from a URL. The key set starts with one key, "old".
type rotation struct {
	*issuer
	t       *testing.T
	v       *auth.Verifier
	refresh func()
}

// rotate runs a test twice: with the gateway's own key set and with an issuer's.
func rotate(t *testing.T, test func(*rotation)) {
	t.Helper()
	for _, source := range []string{"own", "issuer"} {
		t.Run(source, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &rotation{issuer: &issuer{}, t: t}
				r.serve(0, "old")
				if source == "own" {
					keys := r.open(t)
					r.v = newVerifier(t, withURL(keys))
					r.refresh = keys.Refresh
				} else {
					listed := usersOf(login)
					listed.JWKSURL = "https://keys.test"
					v, issuers := r.trust(t, listed)
					r.v = v
					r.refresh = issuers.Refresh
				}
				synctest.Wait()
				test(r)
			})
		})
	}
}

// serve publishes the signer's key under the given IDs. Each fetch returns the set that was published when the
// fetch began, after the given delay.
func (r *rotation) serve(delay time.Duration, ids ...string) {
	set := jwks(r.t, jwk(r.t, publicKey("EdDSA"), ids[0]))
	if len(ids) > 1 {
		set = jwks(r.t, jwk(r.t, publicKey("EdDSA"), ids[0]), jwk(r.t, publicKey("EdDSA"), ids[1]))
	}
	r.respond(func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(delay)
		_, _ = w.Write(set)
	})
}

const (
	hasExpired = `"exp":1`
	retry      = "try again"
	final      = "refused for good"
	admitted   = "accepted"
)

func (r *rotation) token(s signer, kid, exp string) string {
	return s.sign(r.t, kid, claimsOf("authenticated", `"iss":"`+login+`","aud":"api"`, exp))
}

func (r *rotation) expect(kid, exp, want string) (retryAfter time.Duration) {
	r.t.Helper()
	return r.expectToken(r.token(signers()["EdDSA"], kid, exp), want)
}

func (r *rotation) expectToken(token, want string) (retryAfter time.Duration) {
	r.t.Helper()
	_, err := r.v.Verify(token)
	refusal, refused := errors.AsType[*auth.Refusal](err)
	got := admitted
	switch {
	case refused && refusal.Unavailable && refusal.NewKey && refusal.RetryAfter >= time.Second:
		got = retry
	case refused && !refusal.Unavailable:
		got = final
	case refused:
		got = fmt.Sprintf("%+v", *refusal)
	}
	if got != want {
		r.t.Errorf("Verify: got outcome %q (error: %v), want %q", got, err, want)
	}
	if refused {
		return refusal.RetryAfter
	}
	return 0
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestRotation_SlowFetchAsksClientToRetry(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.serve(1500*time.Millisecond, "new")
		r.expect("new", inAnHour, retry)
		pass(time.Second)
		r.expect("new", inAnHour, admitted)
		r.expectFetches(r.t, 2)
	})
}

func TestRotation_ExpiredTokensDoNotTriggerFetch(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.expect("older", hasExpired, final)
		r.expectToken(r.token(signer{method: signers()["EdDSA"].method, private: fuzzEdKey}, "old", hasExpired), final)
		r.serve(0, "new")
		r.expect("new", inAnHour, admitted)
		r.expectFetches(r.t, 2)
	})
}

func TestRotation_FetchIsDelayedUntilCooldownEnds(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.expect("made-up", inAnHour, final)
		r.serve(0, "new")
		pass(3 * time.Second)
		r.expect("made-up", inAnHour, final)
		r.expect("other", inAnHour, retry)
		if after := r.expect("new", inAnHour, retry); after != 7*time.Second {
			t.Errorf("token with the new key: got RetryAfter %v, want 7s", after)
		}
		pass(7*time.Second - time.Nanosecond)
		r.expectFetches(r.t, 2)
		pass(time.Nanosecond)
		r.expectFetches(r.t, 3)
		r.expect("new", inAnHour, admitted)
		pass(time.Minute)
		r.expectFetches(r.t, 3)
		r.expect("other", inAnHour, final)
	})
}

func TestRotation_RefetchesIfInFlightFetchLacksKey(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.serve(500*time.Millisecond, "old")
		r.refresh()
		synctest.Wait()
		r.serve(100*time.Millisecond, "old", "new")
		r.expect("new", inAnHour, retry)
		pass(100 * time.Millisecond) // Refresh doesn't start the cooldown on fetches triggered by tokens
		r.expectFetches(r.t, 3)
		r.expect("new", inAnHour, admitted)
	})
}

func TestRotation_UsesKeyFromInFlightFetch(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.serve(500*time.Millisecond, "new")
		r.refresh()
		synctest.Wait()
		r.expect("new", inAnHour, admitted)
	})
}

func TestRotation_ReportsOwnerOfExpiredTokenWithKnownKey(t *testing.T) {
	rotate(t, func(r *rotation) {
		_, err := r.v.Verify(r.token(signers()["EdDSA"], "old", hasExpired))
		if refusal, _ := errors.AsType[*auth.Refusal](err); refusal == nil || refusal.Expired == nil {
			r.t.Errorf("verifying an expired token: got %#v, want a refusal with the token's owner", err)
		}
	})
}

func TestRotation_FailedFetchAsksClientToRetry(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.respond(unavailable)
		r.expect("new", inAnHour, retry)
		pass(time.Minute)
		r.expect("new", inAnHour, retry)
		r.expect("old", inAnHour, admitted)

		pass(10 * time.Minute) // by now, the regular retries are far apart
		r.serve(0, "new")
		r.expect("new", inAnHour, admitted)
	})
}

func TestRotation_ReusedKeyID(t *testing.T) {
	rotate(t, func(r *rotation) {
		next := signer{signers()["EdDSA"].method, fuzzEdKey, fuzzEdPublicKey}
		r.respond(text(jwks(r.t, jwk(r.t, next.public, "old"))))
		r.expectToken(r.token(next, "old", inAnHour), admitted)
		r.expect("old", inAnHour, final)
		r.expectFetches(r.t, 2)
	})
}

func TestRotation_LimitsFetchesDuringFloodOfUnknownKeyIDs(t *testing.T) {
	rotate(t, func(r *rotation) {
		r.serve(0, "new")
		r.expect("made-up", inAnHour, final)
		payload := encode(claimsOf("authenticated", `"iss":"`+login+`"`))
		for n := range 2500 { // for 25 seconds
			_, _ = r.v.Verify(encode(fmt.Sprintf(`{"alg":"EdDSA","kid":"%d"}`, n)) + "." + payload + ".")
			pass(10 * time.Millisecond)
		}
		r.expectFetches(r.t, 4)
		r.expect("made-up", inAnHour, retry) // the verifier no longer remembers that this ID is unknown
		r.expect("old", inAnHour, final)     // a withdrawn key is refused for good, or a flood would keep its streams open
	})
}
