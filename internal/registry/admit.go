package registry

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/issuedkey"
	"github.com/project-locks/gateway/internal/reason"
)

// maxWaitingKeys limits how many requests may wait for a read because their key is unknown.
const maxWaitingKeys = 256

// Verify authenticates an issued key. Its error is an *auth.Refusal. It waits only for an unknown key, which another
// gateway may have just issued.
//
// The policy knows about a revocation too, but may have forgotten an old key by the time that it's asked.
func (r *Registry) Verify(key []byte) (p auth.Principal, revoked bool, err error) {
	found := r.lookUp(key)
	if found == nil {
		if !issuedkey.IsWhole(key) {
			return p, false, &auth.Refusal{Reason: issuedkey.NotWhole}
		}

		err := r.awaitKeys()
		if found = r.lookUp(key); found == nil && err != nil {
			return p, false, errMayBeNew
		}
	}

	p, err = accept(found)
	return p, found != nil && found.Revoked, err
}

// Reverify is like Verify, for a key that has been accepted before. It never waits.
func (r *Registry) Reverify(key []byte) (auth.Principal, error) { return accept(r.lookUp(key)) }

func accept(found *Key) (auth.Principal, error) {
	if found == nil {
		return auth.Principal{}, &auth.Refusal{Reason: "the registry doesn't know this key"}
	}

	p := found.principal()
	if p.Expired(time.Now()) {
		return auth.Principal{}, &auth.Refusal{Reason: reason.Expired, Expired: new(p)}
	}
	return p, nil
}

// The refusals of a credential that may be valid. A renewal that gets one is tried again for a while.
var (
	errMayBeNew  = notYet("the key is unknown, and the gateway can't check now whether it's new")
	errNeverRead = notYet("the gateway hasn't been able to read the registry since it started")
)

func notYet(why string) *auth.Refusal {
	return &auth.Refusal{Reason: why, Unavailable: true, NewKey: true, RetryAfter: followInterval}
}

// IsUnread reports whether a credential was refused only because the registry can't be read.
func IsUnread(err error) bool { return errors.Is(err, errMayBeNew) || errors.Is(err, errNeverRead) }

// Principal returns the owner of an issued key, even if the key has expired or was revoked.
func (r *Registry) Principal(key []byte) (p auth.Principal, known bool) {
	if found := r.lookUp(key); found != nil {
		return found.principal(), true
	}
	return p, false
}

// lookUp returns nil for an unknown key.
func (r *Registry) lookUp(key []byte) *Key {
	hash := issuedkey.HashOf(key)

	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.keys[hash]
}

var errManyWaiting = errors.New("too many requests with unknown keys are waiting")

func (r *Registry) awaitKeys() error {
	f := r.follower
	if f == nil {
		return nil
	}

	defer f.waitingKeys.Add(-1)
	if f.waitingKeys.Add(1) > maxWaitingKeys {
		return errManyWaiting
	}
	return f.await(context.Background(), f.unknownKeys, unknownKeyPause+r.config.Timeout)
}

// CheckKnown returns an *auth.Refusal if the registry may have suspended a project or revoked its keys, but hasn't been
// read yet. Call it before looking the project up in the policy.
func (r *Registry) CheckKnown(project uuid.UUID) error {
	r.mu.RLock()
	loaded := r.loaded
	r.mu.RUnlock()

	if loaded || project == uuid.Nil || r.IsManager(project) || r.fileView().named().projects[project] {
		return nil
	}
	return errNeverRead
}
