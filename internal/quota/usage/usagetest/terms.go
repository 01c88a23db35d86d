package usagetest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/project-locks/gateway/internal/quota/usage"
)

func (c checker) wantTerms(month usage.Period, want map[string]string) {
	c.Helper()
	got, err := c.s.ReadTerms(c.Context(), month)
	c.must(err)
	months, err := c.s.TermsMonths(c.Context())
	c.must(err)

	if !maps.Equal(got, want) || slices.Contains(months, month) != (len(want) > 0) {
		c.Errorf("terms of %s: got %d rows in the months %v, want %d:\n%.300v\nwant\n%.300v", month, len(got), months, len(want), fmt.Sprint(got), fmt.Sprint(want))
	}
}

func (c checker) swapTerms(month usage.Period, want int, changes ...usage.TermsChange) {
	c.Helper()
	if applied, err := c.s.SwapTerms(c.Context(), month, changes); err != nil || applied != want {
		c.Fatalf("swapping %d rows of %s: got %d applied and the error %v, want %d", len(changes), month, applied, err, want)
	}
}

func (c checker) keepsTerms() {
	month := usage.Month.At(c.hour.Start())
	next := usage.Month.At(month.End())
	const key, text = `plan:Größe "L", 1/2`, `{"name": "\\ \u003c é"}`

	c.swapTerms(month, 2, usage.TermsChange{Key: key, New: text}, usage.TermsChange{Key: "b", New: "1"})
	c.swapTerms(month, 0, usage.TermsChange{Key: key, New: "late"}, usage.TermsChange{Key: "b", Old: "0", New: "late"})
	c.wantTerms(month, map[string]string{key: text, "b": "1"})
	c.swapTerms(month, 2, usage.TermsChange{Key: key, Old: text, New: "2"}, usage.TermsChange{Key: "lost", Old: "1", New: "3"})

	many := map[string]string{}
	var changes []usage.TermsChange
	for i := range 1500 { // more than one page
		many[fmt.Sprint(i)] = text
		changes = append(changes, usage.TermsChange{Key: fmt.Sprint(i), New: text})
	}
	c.swapTerms(next, len(changes), changes...)

	c.must(c.s.Remove(c.Context(), c.hour))
	c.must(c.s.Remove(c.Context(), usage.Day.At(month.Start())))
	c.wantTerms(month, map[string]string{key: "2", "b": "1", "lost": "3"})

	c.must(c.s.Remove(c.Context(), month))
	c.wantTerms(month, nil)
	c.wantTerms(next, many)
	c.must(c.s.Remove(c.Context(), next))
}
