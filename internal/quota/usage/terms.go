package usage

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

const (
	maxTerms    = 200_000 // rows in one month's record
	maxPlans    = 100     // plans that are listed for one project in one month
	maxVersions = 10      // versions that one row keeps

	// finalBonus is added to Terms.Loaded for a file that was being served when the month ended, so that it beats all
	// others. A separate field wouldn't do: 0.30.0 would overwrite those terms, or drop the field when it copies them.
	finalBonus = 100 * 365 * 24 * time.Hour
)

// Terms is what a bill says about a project, apart from its usage.
type Terms struct {
	Name             string      `json:"name,omitempty"`
	Plan             string      `json:"plan,omitempty"` // the latest plan
	RequestsPerMonth int64       `json:"requests_per_month,omitempty"`
	CreditsPerMonth  int64       `json:"credits_per_month,omitempty"`
	BillingDay       int         `json:"billing_day,omitempty"`
	Plans            []PlanStart `json:"plans,omitempty"` // each plan of the month, oldest first; copies share the slice, so never modify it
	Loaded           time.Time   `json:"loaded"`          // time at which a gateway loaded the file with these terms; see finalBonus

	// Versions holds what each file said, best first, if the terms combine several. Without it, a value that an outdated
	// file filled in would rank as the winner's own, and the result would depend on the order of writes.
	Versions []Terms `json:"versions,omitempty"`
}

// PlanStart says when a project first had a plan in a month.
type PlanStart struct {
	Plan  string    `json:"plan"`
	Since time.Time `json:"since"`
}

// JoinPlans returns each plan in a or b once, with its earliest start, oldest first.
func JoinPlans(a, b []PlanStart) (joined []PlanStart) {
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, func(a, b PlanStart) int { return a.Since.Compare(b.Since) })
	for _, start := range all {
		isListed := slices.ContainsFunc(joined, func(other PlanStart) bool { return other.Plan == start.Plan })
		if !isListed && len(joined) < maxPlans {
			joined = append(joined, start)
		}
	}
	return joined
}

// merged combines two records of a project's terms in one month. The best version wins, and the others fill in what it
// omits. Neither the order of merges nor repeating one changes the result, which keeps a past month's bill the same.
func (t Terms) merged(other Terms) Terms {
	all := slices.Concat(t.versions(), other.versions())
	slices.SortStableFunc(all, byPrecedence)

	kept := all[:1]
	result := all[0]
	for _, version := range all[1:] {
		isReplaced := func(better Terms) bool {
			return better.Plan == version.Plan && better.filledFrom(version).billsLike(better)
		}
		if len(kept) < maxVersions && !slices.ContainsFunc(kept, isReplaced) {
			kept = append(kept, version)
			result = result.filledFrom(version)
		}
	}

	result.Plans = JoinPlans(other.Plans, t.Plans)
	if len(kept) > 1 {
		result.Versions = kept
		result.Loaded = result.Loaded.Add(time.Nanosecond) // in a tie, 0.30.0 would erase what was filled in
	}
	return result
}

// versions returns what each file said, without the list of plans.
func (t Terms) versions() []Terms {
	if len(t.Versions) > 0 {
		return t.Versions
	}
	t.Plans = nil
	return []Terms{t}
}

// byPrecedence puts the file that was loaded last first. A version without a plan comes after all that have one, because
// its limits aren't the plan's: another group of gateways may list the project only to revoke a key.
func byPrecedence(a, b Terms) int {
	if (a.Plan == "") != (b.Plan == "") {
		return cmp.Compare(b.Plan, a.Plan)
	}
	return b.Loaded.Compare(a.Loaded)
}

// filledFrom returns t with its omissions filled in from other. Another plan's limits don't apply.
func (t Terms) filledFrom(other Terms) Terms {
	t.Name = cmp.Or(t.Name, other.Name)
	if t.Plan == other.Plan {
		t.RequestsPerMonth = cmp.Or(t.RequestsPerMonth, other.RequestsPerMonth)
		t.CreditsPerMonth = cmp.Or(t.CreditsPerMonth, other.CreditsPerMonth)
		t.BillingDay = cmp.Or(t.BillingDay, other.BillingDay)
	}
	return t
}

// billsLike reports whether t and other give the same bill.
func (t Terms) billsLike(other Terms) bool {
	hasSameLimits := t.RequestsPerMonth == other.RequestsPerMonth && t.CreditsPerMonth == other.CreditsPerMonth && t.BillingDay == other.BillingDay
	hasSamePlans := slices.EqualFunc(t.Plans, other.Plans, func(a, b PlanStart) bool { return a.Plan == b.Plan && a.Since.Equal(b.Since) })
	return t.Name == other.Name && t.Plan == other.Plan && hasSameLimits && hasSamePlans
}

// TermsRecord holds the terms that policy files gave in one month: those of each listed project, and the limits of each
// plan and of the default section, which apply to other projects. It's empty if the month wasn't recorded.
type TermsRecord map[string]Terms

// DefaultKey is the key of the default limits in a TermsRecord. Every record has it.
const DefaultKey = "default"

const projectKeyPrefix = "project:"

// PlanKey returns the key of a plan's limits in a TermsRecord.
func PlanKey(name string) string { return "plan:" + name }

// ProjectKey returns the key of a project's terms in a TermsRecord.
func ProjectKey(id uuid.UUID) string { return projectKeyPrefix + id.String() }

// Projects returns the IDs of the projects in the record, in any order.
func (r TermsRecord) Projects() (ids []uuid.UUID) {
	for key := range r {
		text, isProject := strings.CutPrefix(key, projectKeyPrefix)
		if id, err := uuid.Parse(text); isProject && err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// Since returns a copy of a policy file's terms in which each project's plan starts at the given time.
func (r TermsRecord) Since(start time.Time) TermsRecord {
	dated := make(TermsRecord, len(r))
	for key, terms := range r {
		if terms.Plan != "" && strings.HasPrefix(key, projectKeyPrefix) {
			terms.Plans = []PlanStart{{terms.Plan, start.UTC()}}
		}
		dated[key] = terms
	}
	return dated
}

// loadedAt returns a copy of a policy file's terms with the given Loaded time.
func (r TermsRecord) loadedAt(loaded time.Time) TermsRecord {
	dated := make(TermsRecord, len(r))
	for key, terms := range r {
		terms.Loaded = loaded
		dated[key] = terms
	}
	return dated
}

// merged returns a new record that combines r and other. It leaves out the rows of other that would exceed maxTerms.
func (r TermsRecord) merged(other TermsRecord) TermsRecord {
	all := make(TermsRecord, max(len(r), len(other)))
	maps.Copy(all, r)
	for _, key := range slices.Sorted(maps.Keys(other)) { // the default and the plans sort before the projects
		if old, exists := all[key]; exists {
			all[key] = old.merged(other[key])
		} else if len(all) < maxTerms {
			all[key] = other[key]
		}
	}
	return all
}
