// Package history checks what clients saw of a lock service: their requests, the responses, and when
// each was sent and received. Clients and store must run on one machine, so that they share a clock.
//
// The checks don't use package lockcore, so that a mistake in its rules isn't repeated here.
package history

import (
	"fmt"
	"slices"
	"time"
)

// Durations of the protocol.
const (
	margin = time.Second // time before the expiry in which the owner can no longer extend its lease
	grace  = time.Second // time after the expiry until the lock is free
)

// Op is what a client asked for.
type Op string

// The operations.
const (
	Acquire      Op = "acquire"
	Renew        Op = "renew"
	Release      Op = "release"
	ForceRelease Op = "force release" // ends one lease, which If-Match names
	Read         Op = "read"
	Count        Op = "count" // a request that only counts against the quota, of a project that sends nothing else
)

// Outcome is what a client learned about its request.
type Outcome string

// The outcomes.
const (
	OK         Outcome = "ok"
	Held       Outcome = "held"        // another owner has the lock
	Lost       Outcome = "lost"        // the lease isn't the current one, or can't be extended
	OverQuota  Outcome = "over quota"  // only for Count
	NotApplied Outcome = "not applied" // the gateway said so, or refused the connection
	Unknown    Outcome = "unknown"     // may take effect at any time after Sent, or never
)

// Lease is a lease as a response shows it. What the response doesn't show is zero.
type Lease struct {
	Owner   string
	Token   int64 // fencing token
	Expires time.Duration
}

// Quota is what the headers of a response say about the quota.
type Quota struct{ Window, Used int64 }

// Request is a request with its response. Times count from the start of the history.
//
// An owner stands for one lock token. It uses one lock and one TTL, and doesn't acquire again after it has got the
// lock. It sends one request at a time, except for a release with GivesUp.
type Request struct {
	Op      Op
	Key     string
	Owner   string        `json:",omitzero"`
	TTL     time.Duration `json:",omitzero"`
	IfMatch int64         `json:",omitzero"` // fencing token, for ForceRelease
	Waits   bool          `json:",omitzero"` // it's an acquire that waits in line
	GivesUp bool          `json:",omitzero"` // a release that ends a wait: a read has shown that its owner's only acquire is in line
	Waiting int           `json:",omitzero"` // number of waiters that a read has shown

	// For an acquire with slots, Key is the granted slot. If none was granted, Key is the same as Pool.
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

// Granted reports whether the request got its owner the lock.
func (r Request) Granted() bool { return r.Op == Acquire && r.Outcome == OK }

// Decided reports whether the response came from a decision of the store.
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
