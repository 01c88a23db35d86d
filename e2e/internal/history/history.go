// Package history checks a lock service against what its clients observed: their requests, the responses, and the
// timing of both. The clients and the store must run on the same machine so that they share a clock.
//
// The checks don't use the lockcore package, so they can't inherit its bugs.
package history

import (
	"fmt"
	"slices"
	"time"
)

// Durations defined by the lock protocol.
const (
	margin = time.Second // a lease can't be extended once it has this little time left
	grace  = time.Second // delay between a lease's expiry and the lock becoming free
)

// Op is the operation that a client requested.
type Op string

// The operations.
const (
	Acquire      Op = "acquire"
	Renew        Op = "renew"
	Release      Op = "release"
	ForceRelease Op = "force release" // ends the lease identified by If-Match
	Read         Op = "read"
	Count        Op = "count" // only consumes quota, in a project that is used for nothing else
)

// Outcome is what a client learned about its request.
type Outcome string

// The outcomes.
const (
	OK         Outcome = "ok"
	Held       Outcome = "held"        // another owner holds the lock
	Lost       Outcome = "lost"        // the lease isn't the current one, or can't be extended
	OverQuota  Outcome = "over quota"  // only for Count
	NotApplied Outcome = "not applied" // the gateway reported not_applied or refused the connection
	Unknown    Outcome = "unknown"     // the request may take effect at any time after it was sent, or never
)

// Lease is a lease as reported in a response. Fields that the response omits are zero.
type Lease struct {
	Owner   string
	Token   int64 // fencing token
	Expires time.Duration
}

// Quota is the quota state reported in a response's headers.
type Quota struct{ Window, Used int64 }

// Request is a request and its response. Times are relative to the start of the history.
//
// Each owner corresponds to one lock token. An owner always uses the same lock and TTL, and never acquires again once
// it has been granted the lock. Its requests never overlap, except that it may send a release with GivesUp set while
// its acquire is waiting.
type Request struct {
	Op      Op
	Key     string
	Owner   string        `json:",omitzero"`
	TTL     time.Duration `json:",omitzero"`
	IfMatch int64         `json:",omitzero"` // fencing token, for ForceRelease
	Waits   bool          `json:",omitzero"` // marks an acquire that waits in the queue
	GivesUp bool          `json:",omitzero"` // marks a release that cancels the owner's only acquire, after a read confirmed that the acquire is waiting
	Waiting int           `json:",omitzero"` // number of waiters reported by a read

	// Pool is the lock name that an acquire with slots asked for. The Key field then holds the slot that was granted,
	// or equals Pool if no slot was granted.
	Pool  string `json:",omitzero"`
	Slots int    `json:",omitzero"`

	Gateway        int
	Sent, Received time.Duration
	Outcome        Outcome
	Lease          Lease `json:",omitzero"`
	Quota          Quota `json:",omitzero"`
}

func (r Request) String() string {
	return fmt.Sprintf("%s %s %s at gateway %d (%.3f to %.3f s): %s %v",
		r.Owner, r.Op, r.Key, r.Gateway, r.Sent.Seconds(), r.Received.Seconds(), r.Outcome, r.Lease)
}

// Granted reports whether r is a successful acquire.
func (r Request) Granted() bool { return r.Op == Acquire && r.Outcome == OK }

// Decided reports whether the response reflects a decision by the store.
func (r Request) Decided() bool { return r.Outcome != NotApplied && r.Outcome != Unknown }

func (r Request) setsExpiry() bool { return r.Op == Acquire || r.Op == Renew }

// mayHaveChanged reports whether the request changed its lock, or may have.
func (r Request) mayHaveChanged() bool {
	return r.Op != Read && (r.Outcome == OK || r.Outcome == Unknown)
}

// History is a list of requests.
type History []Request

// Where returns the requests that match.
func (h History) Where(match func(Request) bool) History {
	return slices.DeleteFunc(slices.Clone(h), func(r Request) bool { return !match(r) })
}

func groupBy[K comparable](h History, key func(Request) K) map[K]History {
	groups := map[K]History{}
	for _, r := range h {
		groups[key(r)] = append(groups[key(r)], r)
	}
	return groups
}
