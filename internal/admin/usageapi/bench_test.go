package usageapi

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
)

func BenchmarkBill(b *testing.B) {
	for _, customers := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(customers, " customers"), func(b *testing.B) {
			file := usage.TermsRecord{usage.DefaultKey: {}}
			for i := range customers {
				file[usage.ProjectKey(uuid.New())] = usage.Terms{Name: fmt.Sprint("customer-", i), Plan: "pro", CreditsPerMonth: 900}
			}
			m := usage.Start(usage.Config{Storage: usage.InMemory(), Logger: slog.New(slog.DiscardHandler)})
			defer m.Close(b.Context())
			m.SetTerms(file)
			if err := m.Flush(b.Context()); err != nil {
				b.Fatal(err)
			}

			for b.Loop() {
				if bill, err := sourceOf(m, nil).Bill(b.Context(), "this"); err != nil || len(bill.Lines) != customers {
					b.Fatalf("got %d lines and the error %v, want %d lines", len(bill.Lines), err, customers)
				}
			}
		})
	}
}
