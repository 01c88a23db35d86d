package usage

import (
	"testing"
	"time"
)

func TestBillingMonth(t *testing.T) {
	for _, c := range []struct {
		billingDay      int
		now, start, end string
	}{
		{0, "2026-12-31 23:59", "2026-12-01", "2027-01-01"},
		{1, "2027-01-01 00:00", "2027-01-01", "2027-02-01"},
		{17, "2027-01-16 23:59", "2026-12-17", "2027-01-17"},
		{17, "2026-12-17 00:00", "2026-12-17", "2027-01-17"},
		{31, "2027-02-27 23:59", "2027-01-31", "2027-02-28"},
		{31, "2027-02-28 00:00", "2027-02-28", "2027-03-31"},
		{31, "2027-03-30 12:00", "2027-02-28", "2027-03-31"},
		{30, "2028-02-28 12:00", "2028-01-30", "2028-02-29"},
		{29, "2028-03-01 12:00", "2028-02-29", "2028-03-29"},
	} {
		got := BillingMonth(c.billingDay, at(c.now).In(time.FixedZone("far east", 14*3600)))
		if want := (Span{at(c.start + " 00:00"), at(c.end + " 00:00")}); got != want {
			t.Errorf("billing day %d at %s: the month is %v, want %v", c.billingDay, c.now, got, want)
		}
	}
}
