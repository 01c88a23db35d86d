package revocations

import (
	"fmt"
	"slices"
	"time"
)

// Upgrade is a confirmed change to one customer's plan. The manager numbers the upgrades and includes the number in each change.
type Upgrade struct {
	Number    int
	Plan      string
	Confirmed time.Duration
}

// Reading is what the change list or the bill reported about the upgraded customer.
type Reading struct {
	Source         string
	At             Process
	Sent, Received time.Duration

	Failed bool   // true if the response was an error or was marked incomplete
	Number int    // number of the latest upgrade shown
	Plan   string // plan shown for that upgrade
}

// checkReadings returns a violation for each Reading that was wrong without a warning, or that failed when it should
// have succeeded.
func (h History) checkReadings() (found []Violation) {
	for _, reading := range h.Readings {
		if kind, detail := h.checkReading(reading); kind != "" {
			detail = fmt.Sprintf("at %v, %s of gateway %d %s", reading.Sent, reading.Source, reading.At.Gateway, detail)
			found = append(found, Violation{Kind: kind, Detail: detail, Reading: &reading})
		}
	}
	return found
}

func (h History) checkReading(r Reading) (kind Kind, detail string) {
	if r.Failed {
		if h.Readable > 0 && r.Sent >= h.Readable {
			return Unreadable, "failed"
		}
		return "", ""
	}

	if i := slices.IndexFunc(h.Upgrades, func(u Upgrade) bool { return u.Number == r.Number }); i >= 0 && h.Upgrades[i].Plan != r.Plan {
		return Outdated, fmt.Sprintf("had the plan %q for upgrade %d, and not %q", r.Plan, r.Number, h.Upgrades[i].Plan)
	}

	i := slices.IndexFunc(h.Upgrades, func(u Upgrade) bool { return u.Number > r.Number })
	if i < 0 {
		return "", ""
	}
	missing := h.Upgrades[i]

	// An upgrade has the same time limit as a revocation to reach every gateway. After that, a stale reading is
	// acceptable only if changes were really lost and a status check reported a problem.
	pass := Pass{Ending: Ending{Confirmed: missing.Confirmed}, At: r.At, Sent: r.Sent, Received: r.Received}
	if !h.IsLate(pass) || (h.HasLoss && h.isNoticed(pass)) {
		return "", ""
	}
	return Outdated, fmt.Sprintf("ended with upgrade %d, although upgrade %d was confirmed at %v", r.Number, missing.Number, missing.Confirmed)
}
