// Package revocations checks the registry's guarantee against what clients observed.
//
// A confirmed revocation, suspension or removal must take effect on every gateway within ten seconds. If it doesn't,
// `gateway status` must fail. By the same deadline, the change list and the bill must either be up to date or warn that
// they aren't.
//
// The checker knows nothing about the implementation, such as receipts or database servers.
package revocations

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Lacks is the title of the notice about lost changes.
const Lacks = "The registry lacks confirmed changes"

// History is what clients observed during one fault. All times are relative to its start.
type History struct {
	Passes   []Pass
	Looks    []Look
	Refusals []Refusal
	Upgrades []Upgrade // oldest first
	Readings []Reading

	Limit    time.Duration // time allowed for a revocation, suspension or removal to reach a gateway
	HasLoss  bool          // whether the fault makes a gateway miss confirmed changes, beyond a brief delay
	Repaired time.Duration // from this time on, disabled keys must be refused and status checks must pass
	Readable time.Duration // from this time on, readings must succeed; 0 if they may fail at any time
}

// Ending is a confirmed revocation, suspension or removal.
type Ending struct {
	What      string
	Gateway   int // the gateway that confirmed it
	Confirmed time.Duration
}

// Process is one run of a gateway.
type Process struct {
	Gateway int
	Name    string // name used in notices
	Started time.Duration
}

// Pass is a request that was served even though its API key had been disabled by an [Ending].
type Pass struct {
	Ending
	At             Process
	Sent, Received time.Duration
}

// Look is the result of one status check on a gateway.
type Look struct {
	Gateway        int
	Sent, Received time.Duration
	Unanswered     bool     // true if there was no response, which also makes `gateway status` fail
	Critical       []string // title and text of each critical notice
}

// Refusal is a renewal that was refused even though the holder's API key was still valid. The holder lost its lock as a result.
type Refusal struct {
	Gateway int
	Status  int
	Issued  time.Duration // when the holder's key was issued
	Sent    time.Duration
}

// Kind is a kind of violation.
type Kind string

// Violation kinds.
const (
	Unnoticed  Kind = "an ended key passed, and status didn't fail"
	FalseAlarm Kind = "status says that changes are lost, although none is"
	NotMended  Kind = "the repair has left something behind"
	LockLost   Kind = "a holder has lost its lock"
	Outdated   Kind = "the list of changes or the bill was wrong, and didn't say so"
	Unreadable Kind = "the list of changes or the bill failed, although the primary can be read"
)

// Violation describes a broken guarantee.
type Violation struct {
	Kind    Kind
	Detail  string
	Pass    *Pass    // set if the kind is Unnoticed
	Refusal *Refusal // set if the kind is LockLost
	Reading *Reading // set if the kind is Outdated or Unreadable
}

func (v Violation) String() string { return string(v.Kind) + ": " + v.Detail }

// Check returns all violations. The caller filters out those that the documented guarantees allow.
func (h History) Check() (found []Violation) {
	for _, pass := range h.Passes {
		detail := fmt.Sprintf("%s was confirmed at %v, but gateway %d served its key at %v", pass.What, pass.Confirmed, pass.At.Gateway, pass.Sent)
		switch {
		case pass.Sent >= h.Repaired:
			found = append(found, Violation{Kind: NotMended, Detail: detail})
		case h.IsLate(pass) && !h.isNoticed(pass):
			found = append(found, Violation{Kind: Unnoticed, Detail: detail, Pass: &pass})
		}
	}

	for _, look := range h.Looks {
		detail := fmt.Sprintf("at %v, gateway %d said %q", look.Sent, look.Gateway, look.Critical)
		switch {
		case look.Sent >= h.Repaired && look.fails():
			found = append(found, Violation{Kind: NotMended, Detail: detail})
		case look.Says(Lacks) && !h.HasLoss:
			found = append(found, Violation{Kind: FalseAlarm, Detail: detail})
		}
	}

	for _, refusal := range h.Refusals {
		detail := fmt.Sprintf("at %v, gateway %d responded with %d for a key from %v", refusal.Sent, refusal.Gateway, refusal.Status, refusal.Issued)
		found = append(found, Violation{Kind: LockLost, Detail: detail, Refusal: &refusal})
	}
	return append(found, h.checkReadings()...)
}

// IsLate reports whether p was sent after the gateway should have learned that the key was disabled. The gateway has
// h.Limit to find out, counted from when the change was confirmed or when the gateway started, whichever is later.
func (h History) IsLate(p Pass) bool { return p.Sent > max(p.Confirmed, p.At.Started)+h.Limit }

// isNoticed reports whether a status check warned about p's gateway around the time of the request; see [Look.Warns].
// The warning may come from any gateway. For each one, isNoticed considers the last check before the request, the first
// check after it, and any in between.
func (h History) isNoticed(p Pass) bool {
	before := map[int]Look{}
	after := map[int]Look{}
	var near []Look
	for _, look := range h.Looks {
		switch {
		case look.Received <= p.Sent:
			if look.Received >= before[look.Gateway].Received {
				before[look.Gateway] = look
			}
		case look.Sent >= p.Received:
			if first, has := after[look.Gateway]; !has || look.Sent < first.Sent {
				after[look.Gateway] = look
			}
		default:
			near = append(near, look)
		}
	}

	for _, looks := range []map[int]Look{before, after} {
		for _, look := range looks {
			near = append(near, look)
		}
	}
	return slices.ContainsFunc(near, func(look Look) bool { return look.Warns(p.At) })
}

func (l Look) fails() bool { return l.Unanswered || len(l.Critical) > 0 }

// Warns reports whether this status check shows a problem with p. That is the case if the check ran on p's gateway and
// failed, or if one of its critical notices names p.
func (l Look) Warns(p Process) bool { return (l.Gateway == p.Gateway && l.fails()) || l.Says(p.Name) }

// Says reports whether any single critical notice contains all the given strings.
func (l Look) Says(texts ...string) bool {
	return slices.ContainsFunc(l.Critical, func(notice string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(notice, text) })
	})
}
