package usage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
)

const (
	maxRows      = 320_000 // the days of a month for 10,000 projects
	flushTimeout = time.Second
)

// ErrTooManyRows means that an Answer would take too much memory.
var ErrTooManyRows = errors.New("the answer would have more than 320,000 rows; ask for a shorter time, or for one project")

// Read returns the usage of all gateways. It has this gateway's requests up to now, and those of the others up to
// a few seconds ago.
func (m *Meter) Read(ctx context.Context, q Query) (Answer, error) {
	lacks := m.flushForRead(ctx)
	stored, err := readPeriods(ctx, m.config.Storage)
	if err != nil {
		return Answer{}, unreadable(err)
	}
	p := stored.plan(q, time.Now())
	rows, err := m.rows(ctx, q, p.periods)
	if err != nil {
		return Answer{}, err
	}
	losses, err := m.lossesWithin(ctx, p.since, p.until)
	if err != nil {
		return Answer{}, unreadable(err)
	}
	if m.config.Private {
		lacks = append(lacks, "Usage is kept in memory, so this is only what this gateway has served since "+timeText(m.started)+".")
	}
	return Answer{Rows: rows, Since: p.since, Until: p.until, Lacks: slices.Concat(lacks, p.lacks, losses)}, nil
}

// lossesWithin returns sentences about the usage of a time that never reached the Storage, or was lost there.
func (m *Meter) lossesWithin(ctx context.Context, since, until time.Time) (losses []string, err error) {
	gaps, err := m.gapsWithin(ctx, since, until)
	if err != nil {
		return nil, err
	}
	const maxGapsShown = 5
	for _, g := range gaps[:min(len(gaps), maxGapsShown)] {
		losses = append(losses, g.String())
	}
	if len(gaps) > maxGapsShown {
		losses = append(losses, fmt.Sprintf("There are %d later gaps.", len(gaps)-maxGapsShown))
	}
	silent, err := m.config.Silent(ctx)
	if text := silenceText(silent, until); text != "" {
		losses = append(losses, text)
	}
	return losses, err
}

func unreadable(err error) error { return fmt.Errorf("usage can't be read: %w", err) }

// flushForRead writes this gateway's sums, or says that they are missing.
func (m *Meter) flushForRead(ctx context.Context) (lacks []string) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	err := m.Flush(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err == nil || m.err == nil { // a few seconds may always be missing
		return nil
	}
	return []string{"Usage can't be written, so the requests since " + timeText(m.behind) + " still wait in the gateways."}
}

func (m *Meter) rows(ctx context.Context, q Query, periods []Summary) ([]Row, error) {
	if q.Total {
		return totals(periods), nil
	}
	selection := Selection{Callers: q.By == ByCaller}
	for _, s := range periods {
		selection.Periods = append(selection.Periods, s.Period)
	}
	if q.Project != uuid.Nil {
		selection.Projects = []uuid.UUID{q.Project}
	}
	var group grouper
	switch q.By {
	case ByDay, ByHour:
		group = &byTime{}
	case ByCaller:
		group = &byCaller{projects: map[uuid.UUID]*projectCallers{}}
	case ByProject, "":
		group = byProject{}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	err := m.config.Storage.Read(ctx, selection, func(p Period, e Entry) {
		if group.size() > maxRows {
			stop()
			return
		}
		group.add(p, e)
	})
	switch {
	case group.size() > maxRows:
		return nil, ErrTooManyRows
	case err != nil:
		return nil, unreadable(err)
	}
	return group.rows(), nil
}

func totals(periods []Summary) (rows []Row) {
	for _, s := range periods {
		rows = append(rows, Row{Time: s.Start(), Counts: s.Counts})
	}
	return rows
}

// grouper turns entries into the rows of one Grouping.
type grouper interface {
	add(Period, Entry)
	size() int // of what it keeps, in rows
	rows() []Row
}

type byTime []Row

func (g *byTime) add(p Period, e Entry) {
	*g = append(*g, Row{Project: e.Project, Time: p.Start(), Counts: e.Counts, Hits: e.Hits})
}

func (g *byTime) size() int { return len(*g) }

func (g *byTime) rows() []Row {
	slices.SortFunc(*g, func(a, b Row) int { return cmp.Or(a.Time.Compare(b.Time), byUse(a, b)) })
	return *g
}

type byProject map[uuid.UUID]*Sums

func (g byProject) add(_ Period, e Entry) {
	if g[e.Project] == nil {
		g[e.Project] = &Sums{}
	}
	g[e.Project].add(e.Sums)
}

func (g byProject) size() int { return len(g) }

func (g byProject) rows() []Row {
	rows := make([]Row, 0, len(g))
	for project, sums := range g {
		rows = append(rows, Row{Project: project, Counts: sums.Counts, Hits: sums.Hits})
	}
	slices.SortFunc(rows, byUse)
	return rows
}

// byUse puts the busiest first.
func byUse(a, b Row) int {
	if order := cmp.Compare(b.All(), a.All()); order != 0 {
		return order
	}
	return cmp.Or(compareIDs(a.Project, b.Project), cmp.Compare(a.Caller.Kind, b.Caller.Kind), cmp.Compare(a.Caller.ID, b.Caller.ID))
}

func compareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }
