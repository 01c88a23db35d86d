package usage

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// frozenAge is the delay in noticing a month's end that shows a gateway was frozen, and not just waiting for the store.
const frozenAge = 5 * time.Minute

// ownTerms holds the terms that this gateway has served with, by month. It has its own mutex so that merging a large
// policy file doesn't delay requests.
type ownTerms struct {
	mu     sync.Mutex
	file   TermsRecord // the current policy file's terms; nil if there is no file
	loaded time.Time
	months map[Period]*ownMonth // the current month, and earlier ones until the store is known to have them
}

// ownMonth is immutable, so a write can tell from the pointer whether the month has changed in the meantime.
type ownMonth struct {
	terms     TermsRecord
	first     time.Time // start of the plans in this gateway's first file of the month
	isWritten bool
	recheck   time.Time // time at which to verify the write, which a failover can undo; zero if there is no need
}

// SetTerms tells the Meter that the gateway now serves with a policy file that has these terms. The Meter adds them to
// the record of this month, and of each month that begins while they apply. It doesn't wait for the Storage.
func (m *Meter) SetTerms(file TermsRecord) {
	t := &m.terms
	t.mu.Lock()
	defer t.mu.Unlock()

	now := time.Now().UTC()
	t.enterMonth(now) // the previous file may have applied for the first seconds of a month

	t.loaded = now
	t.file = file.loadedAt(now)
	t.add(Month.At(now), t.file.Since(now), now)
}

// enterMonth adds the current file to the current month, if that month is new, and marks it as a final file of the
// month that ended. Every write comes here first, so the heartbeat holds back that month's bill until the mark is
// stored. A gateway that stopped, crashed or was frozen earlier leaves no mark. The caller holds mu.
func (t *ownTerms) enterMonth(now time.Time) {
	if month := Month.At(now); t.file != nil && t.months[month] == nil {
		since := later(month.Start(), earlier(t.loaded, now)) // not the month's start if the clock was set back
		t.add(month, t.file.Since(since), since)

		if ended := Month.At(month.Start().Add(-time.Hour)); t.months[ended] != nil && now.Sub(month.Start()) < frozenAge {
			t.add(ended, t.file.loadedAt(t.loaded.Add(finalBonus)), since)
		}
	}
}

// add merges terms, whose plans start at since, into a month. The caller holds mu.
func (t *ownTerms) add(month Period, terms TermsRecord, since time.Time) {
	before := t.months[month]
	if before == nil {
		before = &ownMonth{first: since}
	}
	t.months[month] = &ownMonth{terms: before.terms.merged(terms), first: before.first}
}

// amend merges terms into a month that is due, and returns the result.
func (t *ownTerms) amend(month Period, terms TermsRecord) *ownMonth {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.add(month, terms, month.Start())
	return t.months[month]
}

// due returns the months that have to be written now.
func (t *ownTerms) due() map[Period]*ownMonth {
	t.mu.Lock()
	defer t.mu.Unlock()

	now := time.Now()
	t.enterMonth(now)
	maps.DeleteFunc(t.months, func(month Period, own *ownMonth) bool {
		return own.isWritten && own.recheck.IsZero() && month != Month.At(now)
	})

	due := maps.Clone(t.months)
	maps.DeleteFunc(due, func(_ Period, own *ownMonth) bool {
		return own.isWritten && (own.recheck.IsZero() || now.Before(own.recheck))
	})
	return due
}

// noteWritten records that the store has a month's terms, unless more were added during the write.
func (t *ownTerms) noteWritten(month Period, written *ownMonth, hasChanged bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.months[month] != written {
		return
	}

	after := &ownMonth{terms: written.terms, first: written.first, isWritten: true}
	if hasChanged {
		after.recheck = time.Now().Add(replayWindow)
	}
	t.months[month] = after
}

// noteLost makes every month due again.
func (t *ownTerms) noteLost() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for month, own := range t.months {
		t.months[month] = &ownMonth{terms: own.terms, first: own.first}
	}
}

// writeTerms merges this gateway's terms into the stored records. It writes to a past month only what the gateway served
// with during that month. Until it has, its heartbeat holds back that month's bill.
func (m *Meter) writeTerms(ctx context.Context) error {
	for month, own := range m.terms.due() {
		older, err := m.backdated(ctx, month, own)
		if err != nil {
			return err
		}
		if len(older) > 0 {
			own = m.terms.amend(month, older)
		}

		hasChanged, err := mergeTerms(ctx, m.config.Storage, month, own.terms)
		if err != nil {
			return err
		}
		m.terms.noteWritten(month, own, hasChanged)
	}
	return nil
}

// backdated returns the terms whose plans need an earlier start because the month's record begins late, as after an
// upgrade or if no gateway ran on the 1st. The projects in the first file didn't all sign up that day, so their plans
// start with the month, or when counting began. The exception is a plan that the previous month's record shows to be new.
func (m *Meter) backdated(ctx context.Context, month Period, own *ownMonth) (TermsRecord, error) {
	if own.first.Equal(month.Start()) {
		return nil, nil
	}

	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	recorded, err := m.config.Storage.TermsMonths(ctx)
	if err != nil || slices.Contains(recorded, month) {
		return nil, err
	}
	stored, err := readTerms(ctx, m.config.Storage, Month.At(month.Start().Add(-time.Hour)))
	if err != nil {
		return nil, err
	}
	values, err := m.config.Lists.Get(ctx, stateList, []lists.Key{originKey})
	if err != nil {
		return nil, err
	}

	previous := stored.decoded()
	since := later(month.Start(), decode[origin](values[0]).Began).UTC()
	older := TermsRecord{}
	for key, terms := range own.terms {
		if len(terms.Plans) == 0 || !terms.Plans[0].Since.Equal(own.first) {
			continue
		}
		if plan := terms.Plans[0].Plan; len(previous) == 0 || previous[key].Plan == plan {
			terms.Plans = []PlanStart{{plan, since}}
			older[key] = terms
		}
	}
	return older, nil
}

// addTerms adds a month's record to the result. If this gateway can't write its terms, as when the store is full, that is
// an error only for a month that has ended. The current month's result isn't final, so it takes them from memory.
func (m *Meter) addTerms(ctx context.Context, month Period, result *Result) error {
	var unwritten TermsRecord
	if own := m.terms.due()[month]; own != nil && !own.isWritten {
		if month == Month.At(time.Now()) {
			unwritten = own.terms
		} else if err := m.Flush(ctx); err != nil {
			return err
		}
	}

	stored, err := readTerms(ctx, m.config.Storage, month)
	if err != nil {
		return err
	}

	result.Terms = stored.decoded()
	if unwritten != nil {
		result.Terms = result.Terms.merged(unwritten)
	}
	if len(stored) >= maxTerms {
		result.addGaps([]Gap{{Cause: causeFull, From: month.Start(), Until: month.last()}})
	}
	return nil
}
