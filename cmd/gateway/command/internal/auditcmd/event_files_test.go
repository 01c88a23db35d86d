package auditcmd

import (
	"os"
	"strings"
	"testing"
)

// writeEditedLog writes an edited copy of the fixture's log file. Commands refer to it as FILE followed by suffix.
func (s *trafficFixture) writeEditedLog(t *testing.T, suffix string, edit func(log string) string) {
	t.Helper()
	log, err := os.ReadFile(s.file)
	if err == nil {
		err = os.WriteFile(s.file+suffix, []byte(edit(string(log))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func replacing(from, to string) func(string) string {
	return func(log string) string { return strings.ReplaceAll(log, from, to) }
}

func TestEventFiles_WarnAboutUnreadableEvents(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".1", replacing(`"time"`, `"@timestamp"`))
	s.writeEditedLog(t, ".2", replacing(`"time"`, `"@timestamp"`))

	s.check(t, "traffic FILE FILE.1 FILE.2", true, "line 2 of "+s.file+`.1, and 7 more like it: it looks like an event, but is missing the field "time"`)
	s.check(t, "traffic FILE.1", false, `missing the field "time"`, "no readable audit events")
	if stderr := s.check(t, "traffic FILE", true, "Skipped lines that aren't audit events: 1"); strings.Contains(stderr, "warning") {
		t.Errorf("reading a file with a plain-text line: got %q, want no warning", stderr)
	}
}

func TestEventFiles_WarnAboutNULBytes(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".1", func(log string) string { return log + strings.Repeat("\x00", 500) })
	s.check(t, "traffic FILE.1", true, s.file+".1 contains NUL bytes, so events may be missing")
}

func TestEventFiles_WarnAboutDroppedLines(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".1", func(log string) string {
		return log + `
			{"summary":"some","dropped_events":20,"time":"2020-01-02T03:04:05Z"}
			{"summary":"more","dropped_events":4,"time":"2020-01-01T00:00:00Z"}`
	})

	for _, command := range []string{"audit --status 500 --file FILE.1", "traffic FILE.1"} {
		s.check(t, command, true, "a gateway dropped 24 events before 2020-01-02 03:04:05 UTC")
	}
}

func TestEventFiles_WarnThatDuplicateEventsAreCounted(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".1", replacing(`{"request_id"`, `{"level":"info","request_id"`))

	s.check(t, "traffic FILE FILE.1", true, "The input overlaps", "Duplicates: 4.")
	s.check(t, "traffic FILE FILE.1 --try-limit requests_per_minute=1", true, "The input overlaps")
	s.check(t, "audit --status 500 --all --file FILE FILE.1", true, "Duplicates: 1.")
}

func TestEventFiles_ReportTheTimeRangeTheyCover(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".errors", func(string) string {
		return `{"request_id":"a","time":"2020-01-02T03:04:05Z","operation":"forward","status":500}
			{"request_id":"b","time":"2020-01-01T00:00:00Z","operation":"acquire","status":201}`
	})

	for _, command := range []string{
		"traffic FILE.errors --since 2h",
		"traffic FILE.errors --until 2020-01-01",
		"traffic FILE.errors --since 2h --try-limit requests_per_minute=1",
		"audit --file FILE.errors --since 2h",
		"audit --file FILE.errors --since 2h --all",
	} {
		stderr := s.check(t, command, true, "cover only 2020-01-01 00:00:00 to 2020-01-02 03:04:05 UTC")
		if strings.Contains(stderr, "GATEWAY_AUDIT_FORWARDED") {
			t.Errorf("gateway %s wrongly blames GATEWAY_AUDIT_FORWARDED: %s", command, stderr)
		}
	}
	s.check(t, "traffic FILE.errors --since 2020-01-02", true, "set GATEWAY_AUDIT_FORWARDED=all")
}

func TestAuditCommand_AcceptsFilesExpandedFromAGlob(t *testing.T) {
	s := newTrafficFixture(t)
	s.writeEditedLog(t, ".0", replacing(slowRequest, "another"))

	for _, arguments := range []string{"ID --file FILE.0 FILE", "ID FILE.0 FILE --json", "--file FILE.0 FILE ID", "--file FILE.0 FILE --path /search --csv"} {
		want := "/search"
		if !strings.Contains(arguments, "ID") {
			want = slowRequest
		}
		s.check(t, "audit "+strings.Replace(arguments, "ID", slowRequest, 1), true, want)
	}

	s.check(t, "audit FILE", false, "is a file, not a request id")
	s.check(t, "audit "+slowRequest+" FILE FILE.typo", false, "no such file")
}
