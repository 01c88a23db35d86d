package released

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// checkOrigin checks that the store isn't mistaken for an unfinished copy. Since 0.21.0, the fixtures are copied
// from a store that went into service after an interrupted copy. Heartbeats are omitted because they alone would make
// the check pass.
func checkOrigin(t *testing.T, stored lists.Storage) {
	t.Helper()
	rows, err := stored.Rows(t.Context(), "usage_state", "store")
	must(t, err)
	copied := lists.InMemory()
	for _, row := range rows {
		must(t, copied.Put(t.Context(), "usage_state", row))
	}

	if usage.IsUnfinishedCopy(t.Context(), copied) {
		t.Error("IsUnfinishedCopy: got true, want false")
	}
}

// checkGaps checks that a usage query reports the same gaps as it did on the released gateway. The result depends on
// the current time, so the query runs with a fake clock set to the time of the original query. It uses a copy of the
// stored rows.
func (r records) checkGaps(t *testing.T, stored lists.Storage) {
	t.Helper()
	copied := lists.InMemory()
	for _, list := range []string{"usage_state", "usage_gaps"} {
		rows, err := stored.Rows(t.Context(), list, "")
		must(t, err)
		for _, row := range rows {
			must(t, copied.Put(t.Context(), list, row))
		}
	}

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(r.Gaps.AskedAt))
		meter := usage.Start(usage.Config{Storage: usage.InMemory(), Lists: copied})
		defer meter.Close(t.Context())

		result, err := meter.Read(t.Context(), usage.Query{})
		must(t, err)
		if got, want := gapFacts(t, result.Caveats), gapFacts(t, r.Gaps.Lacks); !slices.Equal(got, want) {
			t.Errorf("gaps in this month's usage: got %q, want %q", got, want)
		}
	})
}

// gapCauses recognizes the causes of the recorded gaps. Each pattern must match both the current warning and the
// recorded ones, so add an alternative if you reword a warning. A group captures the gateway's name.
var gapCauses = map[string]*regexp.Regexp{
	"start of counting":  regexp.MustCompile(`Counting began`),
	"unfinished copy":    regexp.MustCompile(`copy .*hasn't finished`),
	"counted separately": regexp.MustCompile(`two stores`),
	"silent gateway":     regexp.MustCompile(`Gateway (\S+) .*can't reach the store`),
}

var gapTime = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d`)

// gapFacts reduces each warning to its cause, gateway and times, so that the rest of its wording can change.
func gapFacts(t *testing.T, warnings []string) (facts []string) {
	t.Helper()
	for _, warning := range warnings {
		fact := ""
		for cause, pattern := range gapCauses {
			if match := pattern.FindStringSubmatch(warning); match != nil {
				fact = strings.Join(slices.Concat([]string{cause}, match[1:], gapTime.FindAllString(warning, -1)), ", ")
			}
		}
		if fact == "" {
			t.Fatalf("usage warning %q: got no match in gapCauses, want one", warning)
		}
		facts = append(facts, fact)
	}
	return facts
}
