package usage

import (
	"context"
	"time"

	"github.com/google/uuid"
)

// keepScanning scans all balances after each tick at which that is due, until ctx ends.
func (br *balanceReader) keepScanning(ctx context.Context) {
	defer br.markTried()

	for br.scanDue.await(ctx) {
		switch next := br.schedule.due(br.situation()); next {
		case forgetAll:
			br.forgetBalances()
		case scanThisMonth, scanBothMonths:
			br.noteScan(ctx, br.scan(ctx, next == scanBothMonths))
		case noTask:
		}

		br.markTried()
		br.scanOver.send()
	}
}

func (br *balanceReader) situation() situation {
	return situation{now: time.Now(), hasLimits: br.config.HasLimits(), hasBillingDays: br.config.HasBillingDays()}
}

// scan reads the balances of all projects that have a limit, and usage in their current month.
func (br *balanceReader) scan(ctx context.Context, withLastMonth bool) error {
	r := br.beginRead(byScan)
	month := Month.At(r.began)
	selection := Selection{Periods: []Period{r.day, month}}
	if withLastMonth {
		selection.Periods = append(selection.Periods, Month.At(month.Start().Add(-time.Hour)))
	}
	known := br.projectsWhose(func(b *balance) bool { return b.billingDay > 1 })

	stored, err := br.readBalances(ctx, r, selection, known)
	if err != nil {
		return err
	}
	if Day.At(time.Now()) != r.day { // balances ignore a read from yesterday, so the next tick scans again
		return nil
	}

	br.schedule.note(r.began, stored)
	if withLastMonth {
		br.schedule.nextLastMonth = r.began.Add(daysInterval)
	}
	br.isScanned.Store(true)
	return nil
}

// forgetBalances is for a policy without limits per day or month.
func (br *balanceReader) forgetBalances() {
	br.isScanned.Store(false)
	br.schedule = scanSchedule{}

	br.mu.Lock()
	defer br.mu.Unlock()
	clear(br.balances)
	br.outcomes = readOutcomes{}
}

// projectsWhose returns the projects whose balance matches.
func (br *balanceReader) projectsWhose(matches func(*balance) bool) (projects []uuid.UUID) {
	br.mu.Lock()
	defer br.mu.Unlock()
	for project, b := range br.balances {
		if matches(b) {
			projects = append(projects, project)
		}
	}
	return projects
}
