package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/google/uuid"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/customers"
)

var (
	ownProject   = uuid.MustParse("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22") // listed in policy.yaml
	monthlyCents = map[string]int64{"free": 0, "pro": 2900}
)

// scheduleInvoices runs the job on the hour, in one copy of the app, so a bill that isn't final yet is tried again.
func (s saas) scheduleInvoices(stopping context.Context) {
	for {
		select {
		case <-stopping.Done():
			return
		case <-time.After(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour))):
		}
		// Don't pass stopping. A run that finishes during shutdown would count as interrupted.
		if _, err := s.g.Locks(ownProject).Every(context.Background(), "invoices", time.Hour, s.invoiceLastMonth); err != nil {
			log.Println("invoices:", err)
		}
	}
}

func (s saas) invoiceLastMonth(ctx context.Context, _ *locks.Lease) error {
	now := time.Now().UTC()
	last := now.AddDate(0, 0, -now.Day())
	file := "invoices-" + last.Format("2006-01")
	if s.db.has(file) {
		return nil
	}

	bill, err := s.g.Customers().Bill(ctx, last.Year(), last.Month())
	if err != nil {
		return err
	}
	text, err := invoicesFor(bill)
	if err != nil {
		return err
	}
	return s.db.create(file, text)
}

func invoicesFor(bill customers.Bill) (text []byte, err error) {
	for _, line := range bill.Lines {
		if line.Project == ownProject {
			continue
		}
		plan, err := dearestPlan(line)
		if err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "%s owes %d cents for the plan %q and used %d credits\n", line.Project, monthlyCents[plan], plan, line.Credits)
	}
	for _, gap := range bill.Gaps {
		text = fmt.Appendf(text, "usage may be missing from %s until %s: %s\n", gap.From, gap.Until, gap.Cause)
	}
	return text, nil
}

// dearestPlan looks at all of the month's plans. With only the last, canceling on the 31st would make the month free.
func dearestPlan(line customers.BillLine) (dearest string, err error) {
	if len(line.Plans) == 0 && line.Credits > 0 {
		return "", fmt.Errorf("project %s has usage but had no plan", line.Project)
	}

	for _, start := range line.Plans {
		cents, isKnown := monthlyCents[start.Plan]
		if !isKnown {
			return "", fmt.Errorf("project %s had the plan %q, which has no price; add it to monthlyCents", line.Project, start.Plan)
		}
		if dearest == "" || cents > monthlyCents[dearest] {
			dearest = start.Plan
		}
	}
	return dearest, nil
}
