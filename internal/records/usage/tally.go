package usage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
)

// The limits of a tally. A Meter holds up to two tallies: the open one, and the one in its queue.
const (
	maxProjectHours = 50_000
	maxCallers      = 50_000
	callersOfOne    = 512 // callers of one project in one hour; at this number, the less busy half is dropped
)

// Request describes one request for counting.
type Request struct {
	Time    time.Time
	Project uuid.UUID
	Caller  Caller
	Outcome Outcome
	Limit   Limit // the limit that has refused it, if Outcome is Refused

	Reserved bool // true if Reserve was called for it; Add then ends that reservation
}

// Outcome is what happened to a request.
type Outcome int

// The outcomes.
const (
	Admitted      Outcome = iota // admitted to the API, and perhaps sent to it
	Failed                       // failed after it was admitted; such a request is added once with each outcome
	LockPermitted                // a lock request that was permitted, and within the limits
	Refused                      // refused by a limit
)

func (r Request) sums() (s Sums) {
	switch r.Outcome {
	case Admitted:
		s.Requests = 1
	case Failed:
		s.Failed = 1
	case LockPermitted:
		s.LockRequests = 1
	case Refused:
		s.Hits[r.Limit] = 1
		if r.Limit == LocksPerMinute || r.Limit == MaxLeases {
			s.LockLimited = 1
		} else {
			s.Limited = 1
		}
	}
	return s
}

// tally adds up requests in bounded memory.
type tally struct {
	sums     map[projectHour]*openSums
	callers  int    // number of callers in all sums
	dueGroup uint32 // the group of projects whose callers are written next
}

type projectHour struct {
	project uuid.UUID
	hour    int64 // Unix seconds of its start
}

type openSums struct {
	Sums
	callers map[Caller]*CallerCounts
	missed  int64 // the highest rank of a caller that was dropped
}

func newTally() *tally { return &tally{sums: map[projectHour]*openSums{}} }

// add counts a request. It returns false if the tally is full.
func (t *tally) add(r Request) bool {
	key := projectHour{r.Project, Hour.At(r.Time).start}
	open := t.sums[key]
	if open == nil {
		if len(t.sums) == maxProjectHours {
			return false
		}
		open = &openSums{callers: map[Caller]*CallerCounts{}}
		t.sums[key] = open
	}

	sums := r.sums()
	open.add(sums)
	if counts := t.placeOf(open, r.Caller); counts != nil {
		counts.Add(sums.Counts)
	} else {
		open.Unlisted++
	}
	return true
}

// placeOf returns the counts of a caller, which it adds if it's new. It returns nil if the tally has too many callers.
func (t *tally) placeOf(open *openSums, caller Caller) *CallerCounts {
	if counts := open.callers[caller]; counts != nil {
		return counts
	}

	if len(open.callers) == callersOfOne {
		t.callers -= open.dropCallers(callersOfOne / 2)
	}
	if t.callers == maxCallers {
		return nil
	}

	counts := &CallerCounts{Caller: caller, Missed: open.missed}
	open.callers[caller] = counts
	t.callers++
	return counts
}

// dropCallers keeps the n busiest callers, and returns how many it has dropped.
func (o *openSums) dropCallers(n int) int {
	if len(o.callers) <= n {
		return 0
	}

	ranked := slices.AppendSeq(make([]*CallerCounts, 0, len(o.callers)), maps.Values(o.callers))
	slices.SortFunc(ranked, func(a, b *CallerCounts) int {
		return cmp.Or(cmp.Compare(b.rank(), a.rank()), cmp.Compare(b.All(), a.All()))
	})

	o.missed = max(o.missed, ranked[n].rank())
	for _, c := range ranked[n:] {
		o.Unlisted += max(1, c.All()) // at least 1, since a caller may have only a failure, which All leaves out
		delete(o.callers, c.Caller)
	}
	return len(ranked) - n
}

// requests returns a project's admitted requests in the current and the previous hour, as far as those are within p.
func (t *tally) requests(project uuid.UUID, p Period, now time.Time) (n int64) {
	for _, at := range [...]time.Time{now, now.Add(-time.Hour)} {
		hour := Hour.At(at).start
		if open := t.sums[projectHour{project, hour}]; open != nil && hour >= p.start {
			n += open.Requests
		}
	}
	return n
}

// entries returns the sums in the order of their hours.
func (t *tally) entries() []queued {
	all := make([]queued, 0, len(t.sums))
	for key, open := range t.sums {
		open.dropCallers(OpenCallers)
		e := Entry{Project: key.project, Sums: open.Sums, Callers: make([]CallerCounts, 0, len(open.callers))}
		for _, c := range open.callers {
			e.Callers = append(e.Callers, CallerCounts{Caller: c.Caller, Counts: c.Counts})
		}
		all = append(all, queued{hour: Period{Hour, key.hour}, Entry: e})
	}

	slices.SortFunc(all, byHour)
	return all
}
