package usage

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/records/lists"
)

// The state list has the origin, and a heartbeat for each gateway. Older gateways don't touch it.
const (
	stateList  = "usage_state"
	heartbeats = "gateway" // their group

	beatInterval = 30 * time.Second
	silentAge    = 2*beatInterval + 10*time.Second
	// A gateway that is silent for so long is taken to have ended. If its gap stayed open, every later month would warn.
	endedAge = time.Hour

	maxUnfinished = 200 // heartbeats of gateways that didn't write everything; older ones are merged into the gaps
)

var errBeatRefused = errors.New("the store hasn't accepted this gateway's heartbeat")

// heartbeat says how far a gateway's usage is stored. A gateway stores one before its first sums, so whatever happens
// to it afterwards leaves a trace.
type heartbeat struct {
	Gateway  string    `json:"gateway"`
	Reported time.Time `json:"reported"`
	Written  time.Time `json:"written"`           // all that it has counted before is stored, or in a stored gap
	Failing  bool      `json:"failing,omitzero"`  // its last write has failed
	Ended    time.Time `json:"ended,omitzero"`    // time at which it stopped, or was taken to have ended
	Complete bool      `json:"complete,omitzero"` // it has stopped with everything written
}

// gap returns what the gateway hasn't written, for an answer that ends at until. An answer that ends now may always
// lack the last seconds.
func (h heartbeat) gap(until, now time.Time) (g gap, found bool) {
	g = gap{Gateway: h.Gateway, From: h.Written, Until: now}

	switch {
	case h.Complete:
		return g, false
	case !h.Ended.IsZero():
		g.Cause = causeEnded
		g.Until = h.Ended
	case now.Sub(h.Reported) > silentAge:
		g.Cause = causeSilent
	case h.Failing || now.Sub(h.Written) > silentAge:
		g.Cause = causeFailing
	case until.Before(now):
		g.Cause = causeLate
	}
	return g, g.Cause != ""
}

// pulse is what a Meter remembers about its own heartbeat.
type pulse struct {
	key       lists.Key
	sent      bool      // the store may have one
	confirmed heartbeat // the last one that the store has accepted
	stored    []byte    // the value of its row...
	known     bool      // ...if that is known
}

// isDue reports whether the next heartbeat has to be stored. A new hour doesn't wait, because answers about the last
// one do.
func (p *pulse) isDue(next heartbeat) bool {
	last := p.confirmed
	isOld := next.Reported.Sub(last.Reported) > beatInterval-writeInterval/2
	return !p.known || isOld || next.Failing != last.Failing || Hour.At(next.Written) != Hour.At(last.Written)
}

// heartbeat returns this gateway's heartbeat after a write with this result.
func (m *Meter) heartbeat(result error) heartbeat {
	m.mu.Lock()
	defer m.mu.Unlock()
	return heartbeat{Gateway: m.config.Gateway, Reported: time.Now().UTC(), Written: m.written.UTC(), Failing: result != nil}
}

// beat stores a heartbeat. It replaces only the row that it knows: another one shows that the store has gone back
// in time, which checkStore has to see.
func (m *Meter) beat(ctx context.Context, h heartbeat) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	p := &m.pulse
	change := lists.Change{Key: p.key, Old: p.stored, New: encode(h)}
	p.sent = true
	p.known = false
	outcomes, err := m.config.Lists.Swap(ctx, stateList, lists.MaxRows, []lists.Change{change})
	if err != nil {
		return err
	}
	if outcomes[0] != lists.Applied {
		return errBeatRefused
	}

	p.confirmed = h
	p.stored = change.New
	p.known = true
	return nil
}

// checkStore finds out whether the store is still the one that this gateway wrote to last, and notes what it has lost.
// Afterwards, the store has an origin, and this gateway's heartbeat.
func (m *Meter) checkStore(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	p := &m.pulse
	values, err := m.config.Lists.Get(ctx, stateList, []lists.Key{originKey, p.key})
	if err != nil {
		return err
	}
	found := decode[origin](values[0])
	if err := m.dropDoubtful(ctx, found.Copied); err != nil {
		return err
	}

	stored := decode[heartbeat](values[1])
	wentBack := p.confirmed.Reported.Sub(stored.Reported) > keepWritten // gateways write the last minute again
	if wentBack || found.Began.IsZero() || values[1] == nil {
		return m.join(ctx, found, values[1])
	}
	p.stored = values[1]
	p.known = true
	return nil
}

// join stores this gateway's first heartbeat, or the first after a loss. That comes last: until then, a gateway that
// dies leaves the signs of the loss as they are.
func (m *Meter) join(ctx context.Context, found origin, row []byte) error {
	stored, err := m.periods(ctx)
	if err != nil {
		return err
	}

	now := time.Now()
	began := stored.began(found, now)
	if wasThere := !m.pulse.confirmed.Reported.IsZero(); wasThere {
		from := decode[heartbeat](row).Written.Add(-keepWritten)
		if row == nil { // the store is from before this gateway's start
			from = stored.lastBefore(m.started, found.Began)
		}
		m.noteLoss(from, now)
		began = now // sums that it has now may be from after the loss
	}

	if err := m.storeGaps(ctx); err != nil {
		return err
	}
	if err := begin(ctx, m.config.Lists, began); err != nil {
		return err
	}
	m.pulse.stored = row
	return m.beat(ctx, m.heartbeat(nil))
}

// dropDoubtful drops the entries that could count twice if they were sent again: after a copy, which may have brought
// them into the store, and after an outage so long that the store may have forgotten the writer.
func (m *Meter) dropDoubtful(ctx context.Context, copied time.Time) error {
	mayBeForgotten := time.Since(m.queue.lastWrite) > WriterAge-writerPause
	if copied.Equal(m.lastCopy) && !mayBeForgotten {
		return nil
	}

	lostFrom, dropped, err := m.queue.dropUnconfirmed(ctx, m.config.Storage)
	if err != nil {
		return err
	}
	if !lostFrom.IsZero() {
		m.noteLoss(lostFrom, time.Now())
		m.logSums(dropped)
	}
	m.lastCopy = copied
	return nil
}

// state is the content of the state list.
type state struct {
	origin
	beats []storedBeat // the latest first
}

type storedBeat struct {
	heartbeat
	row lists.Row
}

func readState(ctx context.Context, in lists.Storage) (s state, err error) {
	rows, err := in.Rows(ctx, stateList, "")
	for _, row := range rows {
		switch {
		case row.Key == originKey:
			s.origin = decode[origin](row.Value)
		case row.Group == heartbeats:
			s.beats = append(s.beats, storedBeat{decode[heartbeat](row.Value), row})
		}
	}
	slices.SortFunc(s.beats, func(a, b storedBeat) int { return b.Reported.Compare(a.Reported) })
	return s, err
}

// sweepHeartbeats ends the gaps of silent gateways, and keeps the list short. Nothing before oldest is needed.
func (m *Meter) sweepHeartbeats(ctx context.Context, oldest time.Time) error {
	s, err := readState(ctx, m.config.Lists)
	if err != nil {
		return err
	}

	now := time.Now().UTC()
	var changes []lists.Change
	unfinished := 0
	for i, b := range s.beats {
		marksLastUse := b.Complete && i == 0 // a copy needs to know until when the store was used
		if b.row.Key == m.pulse.key || now.Sub(b.Reported) <= silentAge || marksLastUse {
			continue
		}
		if !b.Complete {
			unfinished++
		}

		removal := lists.Change{Key: b.row.Key, Old: b.row.Value}
		hasEnded := !b.Ended.IsZero()
		switch {
		case b.Complete, hasEnded && b.Ended.Before(oldest):
			changes = append(changes, removal)
		case unfinished > maxUnfinished:
			g, _ := b.gap(now, now)
			g.Cause = causeEnded
			if err := g.store(ctx, m.config.Lists); err != nil {
				return err
			}
			changes = append(changes, removal)
		case !hasEnded && now.Sub(b.Reported) > endedAge:
			b.Ended = now // not an hour after its report: the store may be an old snapshot
			changes = append(changes, lists.Change{Key: b.row.Key, Old: b.row.Value, New: encode(b.heartbeat)})
		}
	}
	if len(changes) == 0 {
		return nil
	}

	_, err = m.config.Lists.Swap(ctx, stateList, lists.MaxRows, changes[:min(len(changes), maxUnfinished)]) // the next sweep goes on
	return err
}

func encode(row any) []byte {
	value, _ := json.Marshal(row) // can't fail: all members are plain
	return value
}

func decode[Row any](value []byte) (row Row) {
	_ = json.Unmarshal(value, &row) // a missing or damaged row is zero
	return row
}
