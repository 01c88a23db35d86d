package auditcmd

import (
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/auditcmd/logfile"
	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// fileLabel returns a log file's display name.
func fileLabel(path string) string {
	if path == "-" {
		return "stdin"
	}
	return spelling.Printable(path)
}

// skippedLines aggregates skipped lines across files, so that 90 rotated files don't produce 90 warnings.
type skippedLines struct {
	count  int64
	losses []fileLoss
}

// fileLoss counts the lines skipped for one reason, across all files.
type fileLoss struct {
	logfile.Loss
	path string // file that FirstLine refers to
}

func (s *skippedLines) add(path string, counts logfile.Counts) {
	s.count += counts.Skipped
	for _, loss := range counts.Losses {
		if i := slices.IndexFunc(s.losses, func(l fileLoss) bool { return l.Flaw == loss.Flaw }); i >= 0 {
			s.losses[i].Lines += loss.Lines
		} else {
			s.losses = append(s.losses, fileLoss{loss, path})
		}
	}
}

func (s *skippedLines) warnings() (all []string) {
	for _, l := range s.losses {
		others := ""
		if l.Lines > 1 {
			others = fmt.Sprintf(", and %s more like it", humanize.Count(l.Lines-1))
		}
		all = append(all, fmt.Sprintf("Events may be missing. Skipped line %d of %s%s: %s", l.FirstLine, fileLabel(l.path), others, l.Flaw))
	}
	return all
}

// droppedEvents adds up the summaries in which gateways report lost events.
type droppedEvents struct {
	count int64
	last  time.Time // time of the latest summary
}

func (d *droppedEvents) add(e *audit.Entry) {
	if e.Dropped <= 0 {
		return
	}

	d.count += e.Dropped
	if e.Time.After(d.last) {
		d.last = e.Time
	}
}

func (d *droppedEvents) warnings() []string {
	if d.count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Events are missing. The files report that a gateway dropped %s before %s UTC. For details, search them for dropped_events.",
		humanize.Quantity(d.count, "event"), d.last.UTC().Format(time.DateTime))}
}

// overlapWarnings returns a warning if the input contained duplicate events.
func overlapWarnings(duplicates *logfile.DuplicateCounter) []string {
	n, isEstimate := duplicates.Count()
	if n == 0 {
		return nil
	}

	count := humanize.Count(n)
	if isEstimate {
		count = "about " + count
	}
	return []string{"The input overlaps, so some events are counted more than once. Duplicates: " + count +
		". Omit any file that duplicates another, or pipe the lines through sort -u."}
}

// fileSpan is the time range covered by the log files. Like --since and --until, it uses response timestamps.
type fileSpan struct{ report.Period }

// misses reports whether the files fall entirely outside q's time range.
func (s *fileSpan) misses(q audit.Query) bool {
	beginsLater := !q.Until.IsZero() && !s.First.Before(q.Until)
	return s.Last.Before(q.Since) || beginsLater
}

func (s *fileSpan) text() string {
	return s.First.UTC().Format(time.DateTime) + " to " + s.Last.UTC().Format(time.DateTime) + " UTC"
}

func (s *fileSpan) missText() string {
	return "The files cover only " + s.text() + ". Change --since or --until, or pass other files."
}
