package console

import (
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/ownership"
	"github.com/project-locks/gateway/internal/protocol"
)

// A timeline shows the latest maxPeriods leases and spans at least minTimelineSpan.
const (
	minTimelineSpan = 10 * time.Second
	maxPeriods      = 12
)

// minBarWidth is the minimum width of a Bar, in percent. It keeps short leases visible.
const minBarWidth = 0.5

// Timeline is a chart of a lock's holders over time. Positions are percentages of its width.
type Timeline struct {
	Start, End time.Time
	Bars       []Bar     // oldest first
	Refusals   []float64 // positions of the requests that were refused because another owner held the lock
}

// Bar is a lease in a Timeline.
type Bar struct {
	ownership.Period
	X, Width float64
	Ticks    []float64 // positions of the renewals
}

// EndX returns where the bar ends.
func (b Bar) EndX() float64 { return b.X + b.Width }

// Latest returns the bars, newest first.
func (t Timeline) Latest() []Bar {
	bars := slices.Clone(t.Bars)
	slices.Reverse(bars)
	return bars
}

// newTimeline lays out the latest leases and the refused requests on a timeline that ends at the given time. The leases
// must be sorted oldest first.
func newTimeline(all []*ownership.Period, events []*audit.Entry, now time.Time) Timeline {
	all = all[max(0, len(all)-maxPeriods):]
	past := minTimelineSpan
	if len(all) > 0 {
		past = max(past, now.Sub(all[0].Start))
	}

	t := Timeline{Start: now.Add(-past), End: now}
	for _, lease := range all {
		end := lease.End
		if lease.Ending == ownership.NotEnded {
			end = now
		}
		x := min(t.position(lease.Start), 100-minBarWidth)
		t.Bars = append(t.Bars, Bar{Period: *lease, X: x, Width: max(t.position(end)-x, minBarWidth), Ticks: t.ticks(lease.Renewals)})
	}

	var refused []time.Time
	for _, e := range events {
		if e.Code == protocol.CodeLockHeld {
			refused = append(refused, e.End())
		}
	}
	t.Refusals = t.ticks(refused)
	return t
}

func (t Timeline) position(at time.Time) float64 {
	return min(100, max(0, 100*float64(at.Sub(t.Start))/float64(t.End.Sub(t.Start))))
}

// ticks converts times to positions, dropping any that would overlap the previous tick.
func (t Timeline) ticks(moments []time.Time) []float64 {
	const apart = 0.5 // minimum distance, in percent
	var ticks []float64
	for _, at := range moments {
		if at.Before(t.Start) {
			continue
		}
		if x := t.position(at); len(ticks) == 0 || x-ticks[len(ticks)-1] >= apart {
			ticks = append(ticks, x)
		}
	}
	return ticks
}
