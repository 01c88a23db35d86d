package logqueue

import "time"

const (
	maxBytes    = 8 << 20 // space for the lines that aren't Low; Low lines can take as much again
	highReserve = 4 << 20 // extra space for High lines

	reportInterval = 10 * time.Second // minimum time between reports of lost lines while the log is behind
)

// Priority determines which lines are dropped when the log falls behind.
type Priority int

// Priorities, from lowest to highest.
const (
	Low    Priority = iota // dropped first, and delayed by up to 100 ms unless another line flushes the queue
	Normal                 // never dropped because of Low lines
	High                   // dropped last
)

// usage is the size of some lines, in bytes.
type usage struct{ low, other int }

func (u *usage) add(priority Priority, bytes int) {
	if priority == Low {
		u.low += bytes
	} else {
		u.other += bytes
	}
}

func (u *usage) subtract(part usage) {
	u.low -= part.low
	u.other -= part.other
}

// admits reports whether a queue with this usage has space for another line.
func (u *usage) admits(priority Priority) bool {
	switch priority {
	case Low:
		return u.low+u.other < maxBytes
	case High:
		return u.other < maxBytes+highReserve
	case Normal:
	}
	return u.other < maxBytes
}

// Loss describes the lines that were dropped since the last report.
type Loss struct {
	Lines int64
	Low   int64     // number of those lines with Low priority
	Since time.Time // time of the first loss
}

// ReportLosses makes the queue record lost lines in the log itself, as soon as the log can be written. The format
// function returns the line to write. It must not use the queue.
func (q *Queue) ReportLosses(format func(Loss) []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.losses.format = format
}

// losses counts a queue's lost lines.
type losses struct {
	format     func(Loss) []byte // nil if the log gets no reports
	total      uint64
	unreported Loss
	lastReport time.Time
}

// lose counts a dropped line. The caller holds the queue's mutex.
func (q *Queue) lose(priority Priority) {
	loss := &q.losses.unreported
	if loss.Lines == 0 {
		loss.Since = time.Now()
		if q.err == nil { // otherwise fail has already logged the outage
			go q.logger().Warn(q.name+" can't keep up, so its least important lines are being dropped", "lines_lost_since_start", q.losses.total+1)
		}
	}

	q.losses.total++
	loss.Lines++
	if priority == Low {
		loss.Low++
	}
}

// takeReport returns a line about the unreported losses, or nil if none is due.
func (l *losses) takeReport(hasCaughtUp bool) []byte {
	if l.unreported.Lines == 0 || l.format == nil {
		return nil
	}
	if !hasCaughtUp && time.Since(l.lastReport) < reportInterval {
		return nil
	}

	report := l.format(l.unreported)
	l.unreported = Loss{}
	l.lastReport = time.Now()
	return report
}
