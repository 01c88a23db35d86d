package revocations

import (
	"fmt"
	"slices"
	"time"
)

// Upgrade is a confirmed change of one customer's plan. The manager counts them, and puts the number into the change.
type Upgrade struct {
	Number    int
	Plan      string
	Confirmed time.Duration
}

// Reading is what the list of changes or the bill has said about that customer.
type Reading struct {
	Source         string
	At             Process
	Sent, Received time.Duration

	Failed bool   // true if the response was an error, or said that it's incomplete
	Number int    // number of the newest upgrade that it shows
	Plan   string // the plan that it shows with that number
}

// checkReadings returns the readings that were wrong without saying so, and those that had no reason to fail.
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

	// An upgrade may take as long as a revocation. After that, a notice is an excuse only if changes are really lost.
	pass := Pass{Ending: Ending{Confirmed: missing.Confirmed}, At: r.At, Sent: r.Sent, Received: r.Received}
	if !h.IsLate(pass) || (h.HasLoss && h.isNoticed(pass)) {
		return "", ""
	}
	return Outdated, fmt.Sprintf("ended with upgrade %d, although upgrade %d was confirmed at %v", r.Number, missing.Number, missing.Confirmed)
}
