package usage

import (
	"testing"
	"time"
)

func TestSchedule_ScansOnlyWhatTheLogDoesNotCover(t *testing.T) {
	now := at("2000-01-10 12:00")
	soon := now.Add(time.Second)
	followed := coverage{day: Day.At(now), from: 2, daysFrom: 2, scanned: 2}
	afterGap := followed
	afterGap.from = 3
	yesterday := followed
	yesterday.day = Day.At(now.AddDate(0, 0, -1))

	for name, c := range map[string]struct {
		in       scheduleInput
		schedule scanSchedule
		want     task
	}{
		"no log":                       {scheduleInput{}, scanSchedule{}, scanThisMonth},
		"no log, with billing days":    {scheduleInput{hasBillingDays: true}, scanSchedule{}, scanBothMonths},
		"no log, last month just read": {scheduleInput{hasBillingDays: true}, scanSchedule{nextLastMonth: soon}, scanThisMonth},
		"a complete log":               {scheduleInput{coverage: followed}, scanSchedule{}, noTask},
		"a gap":                        {scheduleInput{coverage: afterGap}, scanSchedule{}, scanThisMonth},
		"a gap right after a scan":     {scheduleInput{coverage: afterGap}, scanSchedule{next: soon}, noTask},
		"a new day":                    {scheduleInput{coverage: yesterday}, scanSchedule{}, scanThisMonth},
		"a new policy":                 {scheduleInput{coverage: followed, hasNewPolicy: true}, scanSchedule{}, reviewLimits},
		"a first billing day":          {scheduleInput{coverage: followed, hasBillingDays: true}, scanSchedule{nextLastMonth: soon}, scanBothMonths},
	} {
		c.in.now = now
		c.in.hasLimits = true
		if got := c.schedule.due(c.in); got != c.want {
			t.Errorf("%s: task %d is due, want %d", name, got, c.want)
		}
	}
}
