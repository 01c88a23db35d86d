package upgrade

import (
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/released"
)

// releasedLogs extracts the audit logs of released gateways and returns their paths. Each has answers.txt next to it.
func releasedLogs(t *testing.T) (logs []string) {
	t.Helper()
	for _, release := range released.Since(released.FirstWithAnswers) {
		archive, dir := released.Open(t, release), filepath.Join(t.TempDir(), release)
		answers, err := fs.Glob(archive, "*/answers.txt")
		if len(answers) != 1 {
			t.Fatalf("looking for the answers.txt of %s: got %v and error %v, want one file", release, answers, err)
		}
		if err := os.CopyFS(dir, archive); err != nil {
			t.Fatal(err)
		}
		logs = append(logs, filepath.Join(dir, filepath.Dir(answers[0]), "audit.jsonl"))
	}
	return logs
}

func TestReleased_EveryAuditEventIsReadable(t *testing.T) {
	t.Parallel()
	for _, log := range releasedLogs(t) {
		// The line that strict mode writes before a request appears only in a search by ID. answers.txt covers that case.
		isBeginLine := func(line string) bool { return strings.Contains(line, `"begins":`) }
		events := slices.DeleteFunc(harness.CompleteLines(harness.ReadFile(t, log)), isBeginLine)
		wantOutputForLog(t, "audit --json --all --since 2020-01-01", log, strings.Join(events, "\n"))
	}
}

func TestReleased_AuditLogQueriesGiveSameResults(t *testing.T) {
	t.Parallel()
	for _, log := range releasedLogs(t) {
		paragraphs := strings.Split(harness.ReadFile(t, filepath.Join(filepath.Dir(log), "answers.txt")), "\n\n")
		for _, paragraph := range paragraphs[1:] { // the first is a comment
			args, rows, _ := strings.Cut(paragraph, "\n")
			wantOutputForLog(t, args, log, rows)
		}
	}
}

// wantOutputForLog checks that a command prints the wanted JSON lines for a log, in any order. Extra fields are allowed.
func wantOutputForLog(t *testing.T, args, log, want string) {
	t.Helper()
	r := harness.Call(t, nil, "", append(strings.Fields(args), "--file", log)...)
	if r.Code != 0 {
		t.Fatalf("gateway %s for %s: exit code %d: %s", args, log, r.Code, r.Stderr)
	}

	printed := parseRecords(t, r.Stdout)
	for _, row := range parseRecords(t, want) {
		i := slices.IndexFunc(printed, func(line harness.Record) bool { return isPartOf(row, line) })
		if i < 0 {
			t.Fatalf("gateway %s for %s printed\n%swant a line with %v", args, log, r.Stdout, row)
		}
		printed = slices.Delete(printed, i, i+1)
	}
	if len(printed) > 0 {
		t.Errorf("gateway %s for %s printed lines that the release didn't: %v", args, log, printed)
	}
}

func parseRecords(t *testing.T, text string) (rows []harness.Record) {
	t.Helper()
	for line := range strings.Lines(text) {
		row, err := harness.ParseRecord(line)
		if err != nil {
			t.Fatalf("%q isn't a JSON object: %v", line, err)
		}
		rows = append(rows, row)
	}
	return rows
}

// isPartOf reports whether other has all fields of r, with the same values.
func isPartOf(r, other harness.Record) bool {
	for name, value := range r {
		if got, ok := other[name]; !ok || !reflect.DeepEqual(got, value) {
			return false
		}
	}
	return true
}
