package lockcore

import "fmt"

// Op is an operation on a lock.
type Op uint8

// The operations. NoOp only counts the request, and List reads a project's locks. The store implements both, and Step
// ignores them.
const (
	NoOp Op = iota
	Acquire
	Renew
	Release
	Read
	ForceRelease
	List
)

// Ops lists every operation. An array indexed by Op has len(Ops) elements.
var Ops = [...]Op{NoOp, Acquire, Renew, Release, Read, ForceRelease, List}

// Verdict says what a command did, or why it was refused.
type Verdict uint8

// The verdicts.
const (
	NoResult      Verdict = iota // the command was NoOp or List, or the request was over quota
	Granted                      // acquire: a new lease
	TakenOver                    // acquire: a new lease, soon after another owner's lease expired
	Extended                     // acquire, renew: the owner's lease has a new expiry
	Released                     // release, force release: the lock is free
	Observed                     // read
	LockHeld                     // refused: another owner has the lock
	OwnershipLost                // refused: the caller doesn't own the lock, or can no longer extend its lease
	LimitReached                 // refused: the project is at its lease limit
	Changed                      // force release, refused: the lease has ended or changed
)

// verdicts lists every verdict. An array indexed by Verdict has len(verdicts) elements.
var verdicts = [...]Verdict{NoResult, Granted, TakenOver, Extended, Released, Observed, LockHeld, OwnershipLost, LimitReached, Changed}

// These names also appear in Lua, in the audit log, in metrics and in API responses.
var (
	opNames = [len(Ops)]string{
		NoOp: "none", Acquire: "acquire", Renew: "renew", Release: "release", Read: "read", ForceRelease: "force_release",
		List: "list",
	}
	verdictNames = [len(verdicts)]string{
		NoResult: "nothing", Granted: "granted", TakenOver: "taken_over", Extended: "extended", Released: "released",
		Observed: "observed", LockHeld: "lock_held", OwnershipLost: "lock_ownership_lost", LimitReached: "lease_limit_reached",
		Changed: "lock_changed",
	}
)

func (o Op) String() string      { return opNames[o] }
func (v Verdict) String() string { return verdictNames[v] }

// ParseVerdict is the inverse of Verdict.String.
func ParseVerdict(name string) (Verdict, error) {
	for _, v := range verdicts {
		if v.String() == name {
			return v, nil
		}
	}
	return 0, fmt.Errorf("unknown verdict %q", name)
}
