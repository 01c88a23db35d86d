package registry

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/reason"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
)

// maxWaitingKeys limits how many requests with an unknown API key may wait for the next registry read.
func maxWaitingKeys() int { return shares.ForUnknownKeys(clientconn.PublicLimit()) }

// ErrNotAKey is returned by Verify for credentials that the registry doesn't handle, such as signed keys.
var ErrNotAKey = errors.New("the credential is neither an issued nor an adopted key")

var errNoRegistry = &auth.Refusal{Reason: "this gateway has no key registry, so it can't verify this API key; check that you're using the right URL"}

// Verify authenticates an issued or adopted key. Any error is ErrNotAKey or an *auth.Refusal. r may be nil.
//
// If a key is unknown but looks like an issued key, Verify waits for the next registry read, since another gateway may
// have just issued it. It doesn't wait in any other case. Adopted keys have no recognizable format, so waiting for
// newly adopted ones would also delay every request with a platform token.
//
// Verify reports revocations even though the policy tracks them too. A revoked key can be evicted from memory before
// the caller checks the policy, which would then no longer list it as revoked.
func (r *Registry) Verify(credential []byte) (p auth.Principal, revoked bool, err error) {
	return r.VerifyOrDefer(credential, true)
}

// VerifyOrDefer is like Verify, but if mayWait is false, it refuses an unknown key with a temporary error instead of blocking.
func (r *Registry) VerifyOrDefer(credential []byte, mayWait bool) (p auth.Principal, revoked bool, err error) {
	found, err := r.lookUp(credential)
	switch {
	case found == nil && err == nil:
		found, err = r.awaitKey(credential, mayWait)
	case errors.Is(err, ErrNotAKey) && r.mayHaveMissed(credential):
		err = ErrMayBeAdopted
	}
	if err != nil {
		return p, false, err
	}

	p, err = accept(found)
	return p, found != nil && found.Revoked, err
}

// awaitKey waits for the next registry read, then retries the lookup of an unknown key in the issued format.
func (r *Registry) awaitKey(key []byte, mayWait bool) (*Key, error) {
	if !issuedkey.IsWellFormed(key) {
		return nil, &auth.Refusal{Reason: issuedkey.MalformedReason}
	}
	if !mayWait {
		return nil, errMayBeNew
	}

	err := r.awaitKeys()
	found, _ := r.lookUp(key)
	if found == nil && err != nil {
		return nil, errMayBeNew
	}
	return found, nil
}

// mayHaveMissed reports whether the credential could have been adopted since this gateway lost access to the registry.
// r may be nil.
//
// Such a credential must not get a 401. Its worker may hold a lock acquired through another gateway, and a 401 would
// make it abandon the lock. A registry with no adopted keys is assumed to have gained none, so in that case invalid
// credentials still get a 401.
func (r *Registry) mayHaveMissed(credential []byte) bool {
	if r == nil || issuedkey.FormOf(credential) != issuedkey.Adoptable {
		return false
	}

	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.state.adopted) > 0 && r.readFailure() != nil
}

// Handles reports whether the registry is responsible for verifying a credential, as of the last read. r may be nil.
func (r *Registry) Handles(credential []byte) bool {
	_, err := r.lookUp(credential)
	return !errors.Is(err, ErrNotAKey)
}

// Reverify is like Verify, but for a previously accepted key. It never blocks.
func (r *Registry) Reverify(key []byte) (auth.Principal, error) {
	found, _ := r.lookUp(key) // a key lost in a restore is treated as unknown
	return accept(found)
}

func accept(found *Key) (auth.Principal, error) {
	if found == nil {
		return auth.Principal{}, &auth.Refusal{Reason: "this API key isn't recognized; check that it's the right key for this API"}
	}

	p := found.principal()
	if p.Expired(time.Now()) {
		return auth.Principal{}, &auth.Refusal{Reason: reason.Expired, Expired: new(p)}
	}
	return p, nil
}

// Temporary refusals for credentials that may be valid. If a lease renewal gets one of these, the gateway keeps
// rechecking its credential for a while before responding.
var (
	errMayBeNew  = notYet("the API key isn't recognized, and the gateway can't check right now whether it was just created")
	errNeverRead = notYet("the gateway hasn't been able to read the registry since it started")

	// ErrMayBeAdopted is like errMayBeNew, but for a credential that may be a newly adopted key. Such a credential
	// could also be a platform token, or be meant for the upstream API.
	ErrMayBeAdopted error = notYet(errMayBeNew.Reason)
)

func notYet(why string) *auth.Refusal {
	return &auth.Refusal{Reason: why, Unavailable: true, NewKey: true, RetryAfter: followInterval}
}

// IsUnread reports whether a signed or issued credential was refused only because the registry can't be read.
func IsUnread(err error) bool { return errors.Is(err, errMayBeNew) || errors.Is(err, errNeverRead) }

// Principal returns the owner of an issued or adopted key, even if the key has expired or was revoked. r may be nil.
func (r *Registry) Principal(key []byte) (p auth.Principal, known bool) {
	if found, _ := r.lookUp(key); found != nil {
		return found.principal(), true
	}
	return p, false
}

// lookUp returns the key that matches credential. It returns nil, nil for an unknown key in the issued format.
func (r *Registry) lookUp(credential []byte) (*Key, error) {
	form := issuedkey.FormOf(credential)
	switch {
	case r == nil && form == issuedkey.Issued:
		return nil, errNoRegistry
	case r == nil || (form != issuedkey.Issued && form != issuedkey.Adoptable):
		return nil, ErrNotAKey
	}

	r.mu.RLock()
	defer r.mu.RUnlock()
	if form == issuedkey.Issued {
		return r.state.keys[issuedkey.HashOf(credential)], nil
	}
	if found := r.state.findAdopted(credential); found != nil {
		return found, nil
	}
	if !r.loaded {
		return nil, ErrMayBeAdopted
	}
	return nil, ErrNotAKey
}

var errManyWaiting = errors.New("too many requests with unknown keys are waiting")

func (r *Registry) awaitKeys() error {
	f := r.follower
	if f == nil {
		return nil
	}

	defer f.waitingKeys.Add(-1)
	if int(f.waitingKeys.Add(1)) > maxWaitingKeys() {
		return errManyWaiting
	}
	return f.await(context.Background(), f.unknownKeys, unknownKeyPause+r.config.Timeout)
}

// AwaitProjects waits for the next read, like a request with an unknown key, and reports whether that read succeeded.
// It doesn't wait while reads are failing.
func (r *Registry) AwaitProjects() bool {
	r.mu.RLock()
	failure := r.readFailure()
	r.mu.RUnlock()

	return failure == nil && r.awaitKeys() == nil
}

// CheckKnown returns an *auth.Refusal if the registry hasn't been read yet and could hold a suspension or revocations
// for the project. Call it before looking up the project in the policy.
func (r *Registry) CheckKnown(project uuid.UUID) error {
	r.mu.RLock()
	loaded := r.loaded
	r.mu.RUnlock()

	if loaded || project == uuid.Nil || r.IsManager(project) || r.fileView().canAdmitAlone(project) {
		return nil
	}
	return errNeverRead
}
