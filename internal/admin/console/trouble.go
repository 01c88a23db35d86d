package console

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/usage"
)

const (
	maxTrouble   = 5         // number of entries of one kind that the overview shows
	namedAtLimit = 3         // number of projects that the entry about limits names
	recoveryAge  = time.Hour // how long a recovery counts as critical

	limitKind    = "Limit"
	upstreamKind = "Upstream"
)

// Trouble is something that needs an operator's attention.
type Trouble struct {
	Bad         bool // true if requests fail or work isn't done; false for a warning
	CanWait     bool // true if it's Bad, but no reason to call an operator now
	Kind        string
	Title, Text string
	Link        string // path of the page with the details; may be empty

	at       []string // names of the gateways that have it
	replaced []string // titles of the entries that follow from it
}

// compareUrgency sorts critical entries first, and then the other failures.
func compareUrgency(a, b Trouble) int {
	isCritical := func(t Trouble) bool { return t.severity() == health.Critical }
	return cmp.Or(compareBool(isCritical(b), isCritical(a)), compareBool(b.Bad, a.Bad))
}

// few shortens a long list to its first entries, and adds an entry that counts the rest and leads to link.
func few(all []Trouble, link string) []Trouble {
	if len(all) <= maxTrouble+1 {
		return all
	}

	hidden := all[maxTrouble:]
	isBad := slices.ContainsFunc(hidden, func(t Trouble) bool { return t.Bad })
	rest := Trouble{Bad: isBad, CanWait: !hasCritical(hidden), Kind: all[0].Kind, Title: fmt.Sprintf("%d more like these", len(hidden)), Link: link}
	if hasCritical(hidden) {
		rest.Text = "Open " + link + " in the console to see all."
	}
	return append(all[:maxTrouble:maxTrouble], rest)
}

// recoveries returns an entry for this gateway's last recovery of the store, if there was one.
func (c *Console) recoveries() []Trouble {
	if c.Recoverer == nil {
		return nil
	}

	r := c.Recoverer.Recoveries()
	if r.Count == 0 {
		return nil
	}

	text := fmt.Sprintf("Cause: %s. Leases that this gateway put back: %d. Conflicts: %d.", r.Last.Cause, r.Last.Restored, r.Last.Conflicts)
	if r.Count > 1 {
		text += fmt.Sprintf(" In all %d recoveries since it started: %d put back, %d in conflict.", r.Count, r.Restored, r.Conflicts)
	}
	if r.Conflicts > 0 {
		text += " A lock in conflict may have had two owners: the service log names it. See docs/outages.md#after-a-loss-of-data"
	}

	title := "Recovery of the store at " + clock(time.Now(), r.Last.At)
	return []Trouble{{Bad: r.Conflicts > 0, CanWait: time.Since(r.Last.At) > recoveryAge, Kind: "Store", Title: title, Text: text}}
}

// projectsAtLimit returns one entry for the projects that had requests refused in this hour or the last, and those that
// have used most of their quota for the day or the month. That is normal business, so it must not crowd out failures.
func (c *Console) projectsAtLimit(ctx context.Context, u *Usage) []Trouble {
	since := hourOf(time.Now().Add(-time.Hour)).Start
	var refused []usage.Row
	for _, row := range u.read(ctx, usage.Query{Since: since, By: usage.ByProject}) {
		if refusals(row) > 0 {
			refused = append(refused, row)
		}
	}
	slices.SortStableFunc(refused, func(a, b usage.Row) int { return cmp.Compare(refusals(b), refusals(a)) })

	shares := c.Usage.NearLimits()
	unlisted := map[uuid.UUID][]usage.Share{} // shares of the projects that have no entry yet
	for _, share := range shares {
		unlisted[share.Project] = append(unlisted[share.Project], share)
	}

	// A project with refusals gets one entry, which also names its quotas that are nearly used up.
	var hit []Trouble
	for _, row := range refused {
		hit = append(hit, c.hitLimit(row, since, unlisted[row.Project]))
		delete(unlisted, row.Project)
	}

	var near []Trouble
	for _, share := range shares {
		if own, ok := unlisted[share.Project]; ok {
			near = append(near, c.nearLimit(own))
			delete(unlisted, share.Project)
		}
	}

	if len(hit) > 0 {
		return inOneEntry(slices.Concat(hit, near), "/projects?sort=limited&period=today")
	}
	return inOneEntry(near, "/projects")
}

// inOneEntry merges the entries of several projects into one that names the first, and leads to link.
func inOneEntry(all []Trouble, link string) []Trouble {
	if len(all) <= 1 {
		return all
	}

	var parts []string
	for _, t := range all[:min(len(all), namedAtLimit)] {
		parts = append(parts, t.Title)
	}
	if more := len(all) - len(parts); more > 0 {
		parts = append(parts, "and "+number(int64(more))+" more")
	}

	title := number(int64(len(all))) + " projects are at or near a limit"
	return []Trouble{{Kind: limitKind, Title: title, Text: strings.Join(parts, "; ") + ".", Link: link}}
}

// hitLimit returns the entry of a project that had requests refused.
func (c *Console) hitLimit(row usage.Row, since time.Time, shares []usage.Share) Trouble {
	text := number(refusals(row)) + " refused since " + since.Format("15:04") + "."
	if len(shares) > 0 {
		text += " It has used " + describeShares(shares) + "."
	}

	title := c.named(row.Project).Label() + " has hit " + strings.Join(limitsHit(row), " and ")
	return Trouble{Kind: limitKind, Title: title, Text: text, Link: projectPath(row.Project)}
}

// nearLimit returns the entry of a project without recent refusals. shares are its quotas that are nearly used up.
func (c *Console) nearLimit(shares []usage.Share) Trouble {
	var amounts []string
	for _, share := range shares {
		amounts = append(amounts, number(share.Used)+" of "+number(share.Allowed))
	}

	project := shares[0].Project
	title := c.named(project).Label() + " has used " + describeShares(shares)
	return Trouble{Kind: limitKind, Title: title, Text: strings.Join(amounts, " and "), Link: projectPath(project)}
}

// describeShares returns a text like "93% of its requests_per_month".
func describeShares(shares []usage.Share) string {
	var parts []string
	for _, share := range shares {
		quota := Quota{Used: share.Used, Limit: share.Allowed}
		parts = append(parts, fmt.Sprintf("%d%% of its %s", quota.Percent(), share.Limit))
	}
	return strings.Join(parts, " and ")
}

func refusals(row usage.Row) int64 { return row.Limited + row.LockLimited }

// limitsHit returns the policy's fields for the limits that refused requests of a row.
func limitsHit(row usage.Row) (fields []string) {
	for limit := range usage.Limits {
		if row.Hits[limit] > 0 {
			fields = append(fields, limit.String())
		}
	}
	return fields
}
