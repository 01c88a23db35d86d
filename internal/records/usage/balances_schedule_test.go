package usage

import (
	"testing"
	"time"
)

func TestDue_ScansOnlyWhatTheLogDoesNotCover(t *testing.T) {
	now := at("2000-01-10 12:00")
	soon := now.Add(time.Second)
	followed := coverage{day: Day.At(now), from: 2, daysFrom: 2, scanned: 2}
	afterGap := followed
	afterGap.from = 3
	yesterday := followed
	yesterday.day = Day.At(now.AddDate(0, 0, -1))

	for name, c := range map[string]struct {
		in       situation
		schedule scanSchedule
		want     task
	}{
		"no log":                       {situation{}, scanSchedule{}, scanThisMonth},
		"no log, with billing days":    {situation{hasBillingDays: true}, scanSchedule{}, scanBothMonths},
		"no log, last month just read": {situation{hasBillingDays: true}, scanSchedule{nextLastMonth: soon}, scanThisMonth},
		"a complete log":               {situation{coverage: followed}, scanSchedule{}, noTask},
		"a gap":                        {situation{coverage: afterGap}, scanSchedule{}, scanThisMonth},
		"a gap right after a scan":     {situation{coverage: afterGap}, scanSchedule{next: soon}, noTask},
		"a new day":                    {situation{coverage: yesterday}, scanSchedule{}, scanThisMonth},
		"a new policy":                 {situation{coverage: followed, hasNewPolicy: true}, scanSchedule{}, reviewLimits},
		"a first billing day":          {situation{coverage: followed, hasBillingDays: true}, scanSchedule{nextLastMonth: soon}, scanBothMonths},
	} {
		c.in.now = now
		c.in.hasLimits = true
		if got := c.schedule.due(c.in); got != c.want {
			t.Errorf("%s: task %d is due, want %d", name, got, c.want)
		}
	}
}
