package usageapi

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
)

// TermsOf returns what bills take from a policy file, which must not include the registered projects.
func TermsOf(file *policy.Policy) usage.TermsRecord {
	record := usage.TermsRecord{usage.DefaultKey: newTerms("", "", file.PlanLimits(""))}
	for _, plan := range file.Plans() {
		record[usage.PlanKey(plan)] = newTerms("", plan, file.PlanLimits(plan))
	}
	for _, id := range file.IDs() {
		project := file.Project(id)
		record[usage.ProjectKey(id)] = newTerms(project.Name, project.Plan, project.Limits)
	}
	return record
}

func newTerms(name, plan string, limits policy.Limits) usage.Terms {
	return usage.Terms{
		Name: name, Plan: plan,
		RequestsPerMonth: limits.RequestsPerMonth, CreditsPerMonth: limits.CreditsPerMonth, BillingDay: limits.BillingDay,
	}
}

// monthTerms combines what the policy file and the registry said during one month.
type monthTerms struct {
	start, end time.Time
	file       usage.TermsRecord
	isRecorded bool // false if file is only today's policy file
	registered map[uuid.UUID]registry.PastProject
}

// of returns a project's terms at the end of the month, with all of its plans in that month.
func (m monthTerms) of(id uuid.UUID) usage.Terms {
	inFile, isInFile := m.file[usage.ProjectKey(id)]
	past, isRegistered := m.registered[id]

	switch {
	case isRegistered && past.Registered.Before(m.end):
		// The file's entry applied only until the project was imported.
		isOverridden := func(p usage.PlanStart) bool { return !p.Since.Before(past.Registered) }
		terms := m.ofRegistered(past)
		terms.Plans = usage.JoinPlans(slices.DeleteFunc(slices.Clone(inFile.Plans), isOverridden), past.Plans)
		return terms

	case isRegistered && !m.isRecorded:
		// An imported project's first entry is a copy of what the file said. A project that signed up later owes nothing.
		terms := m.ofRegistered(past)
		if terms.Plan != "" && (past.WasImported || inFile.Plan != "") {
			terms.Plans = []usage.PlanStart{{Plan: terms.Plan, Since: m.start}}
		}
		return terms

	case isInFile:
		return inFile
	}
	return m.file[usage.DefaultKey]
}

// ofRegistered fills in the limits that a registered project inherited from its plan or the defaults.
func (m monthTerms) ofRegistered(past registry.PastProject) usage.Terms {
	inherited, isDefined := m.file[usage.PlanKey(past.Plan)]
	if !isDefined {
		inherited = m.file[usage.DefaultKey]
	}

	terms := newTerms(past.Name, past.Plan, past.Limits)
	terms.RequestsPerMonth = cmp.Or(terms.RequestsPerMonth, inherited.RequestsPerMonth)
	terms.CreditsPerMonth = cmp.Or(terms.CreditsPerMonth, inherited.CreditsPerMonth)
	terms.BillingDay = cmp.Or(terms.BillingDay, inherited.BillingDay)
	return terms
}

// withIdle appends an empty row for each project that had a plan but has no row, in order of ID. A bill needs them,
// because a plan may have a fixed fee. If only isn't Nil, it's the only project to consider.
func (m monthTerms) withIdle(rows []usage.Row, only uuid.UUID) []usage.Row {
	hasRow := make(map[uuid.UUID]bool, len(rows))
	for _, row := range rows {
		hasRow[row.Project] = true
	}

	candidates := []uuid.UUID{only}
	if only == uuid.Nil {
		candidates = slices.AppendSeq(m.file.Projects(), maps.Keys(m.registered))
		slices.SortFunc(candidates, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
	}

	rows = slices.Clip(rows)
	for _, id := range slices.Compact(candidates) {
		if !hasRow[id] && len(m.of(id).Plans) > 0 {
			rows = append(rows, usage.Row{Project: id})
		}
	}
	return rows
}
