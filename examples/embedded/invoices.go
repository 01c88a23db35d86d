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
	monthlyCents = map[string]int64{"pro": 2900}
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
	return s.db.create(file, invoicesFor(bill))
}

func invoicesFor(bill customers.Bill) (text []byte) {
	for _, line := range bill.Lines {
		if line.Project == ownProject {
			continue
		}
		text = fmt.Appendf(text, "%s owes %d cents for the plan %q and used %d credits\n", line.Project, monthlyCents[line.Plan], line.Plan, line.Credits)
	}
	for _, gap := range bill.Gaps {
		text = fmt.Appendf(text, "usage may be missing from %s until %s: %s\n", gap.From, gap.Until, gap.Cause)
	}
	return text
}
