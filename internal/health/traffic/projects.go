package traffic

import (
	"context"
	"hash/maphash"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"
)

const (
	shardCount   = 64
	maxVerified  = 2048 // a verified credential adds its project only to a shard with fewer than this
	maxClaimed   = 128  // the same for a wrongly signed one; lower, so that made-up ids can't fill a shard
	maxAsked     = 100  // most unknown ids whose usage is read at once
	readInterval = 2    // number of intervals between two reads of usage

	// calmInterval is the number of intervals between two reads of all projects' usage while no customer is refused.
	calmInterval = 10 * window
)

// Verdict says what became of a credential.
type Verdict int

// The verdicts. Other refusals are either intended, or name no project.
const (
	Admitted      Verdict = iota // it's valid, and the policy admits its project
	Unlisted                     // it's valid, but the policy doesn't list its project
	WronglySigned                // no key verifies it, so anyone may have made it, for any project
	verdicts
)

// Checked notes the verdict on a credential of a project.
func (w *Watch) Checked(project uuid.UUID, verdict Verdict) {
	if w != nil && project != uuid.Nil {
		w.projects.note(project, verdict)
	}
}

// tick is the number of an interval. The first one is far above 0, so that 0 stands for "long ago".
type tick = int64

// sightings has the last tick of each verdict on a project.
type sightings [verdicts]tick

// verdict returns the project's verdict for the last minute, or false if it has sent no credential in that time. A
// verified credential outweighs any number of wrongly signed ones.
func (s sightings) verdict(now tick) (Verdict, bool) {
	for verdict := range verdicts {
		if now-s[verdict] < window {
			return verdict, true
		}
	}
	return 0, false
}

// hasRefusal reports whether a credential was refused in the last minute.
func (s sightings) hasRefusal(now tick) bool { return now-max(s[Unlisted], s[WronglySigned]) < window }

// projects has the verdicts of the last minute, by project.
type projects struct {
	config Config
	log    *slog.Logger
	seed   maphash.Seed
	shards [shardCount]shard
	now    atomic.Int64 // the current tick
	wanted atomic.Int64 // tick of the last refusal

	// Only check uses these fields.
	recent        map[uuid.UUID]use // the projects with recent usage; nil if none was refused for a long time
	lastRead      tick              // tick of the last successful read of all usage
	lastAttempt   tick              // the same, successful or not
	secretsDiffer bool
}

type shard struct {
	mu   sync.Mutex
	seen map[uuid.UUID]sightings
}

// use is a project's usage at all gateways.
type use struct {
	requests   int64
	quietSince tick // roughly when it last had a request, as far as the last read shows
}

func (p *projects) init(config Config, log *slog.Logger) {
	p.config = config
	p.log = log
	p.seed = maphash.MakeSeed()
	p.now.Store(2 * calmInterval)
	for i := range p.shards {
		p.shards[i].seen = map[uuid.UUID]sightings{}
	}
}

func (p *projects) shardOf(project uuid.UUID) *shard {
	return &p.shards[maphash.Bytes(p.seed, project[:])%shardCount]
}

func (p *projects) note(project uuid.UUID, verdict Verdict) {
	now := p.now.Load()
	if verdict != Admitted && p.wanted.Load() != now {
		p.wanted.Store(now)
	}

	limit := maxVerified
	if verdict == WronglySigned {
		limit = maxClaimed
	}

	s := p.shardOf(project)
	s.mu.Lock()
	defer s.mu.Unlock()

	seen, known := s.seen[project]
	if seen[verdict] == now || (!known && len(s.seen) >= limit) {
		return
	}
	if verdict != WronglySigned { // only the last verified credential counts
		seen = sightings{}
	}
	seen[verdict] = now
	s.seen[project] = seen
}

// check ends an interval, and counts the projects of the last minute.
func (p *projects) check(ctx context.Context) census {
	now := p.now.Add(1) - 1
	isRefusing := now-p.wanted.Load() < window
	switch {
	case isRefusing && p.needsUsage(ctx, now):
		p.readUsage(ctx, now)
	case !isRefusing && now-p.lastAttempt >= calmInterval:
		p.recent = nil
	}

	var c census
	for project := range p.recent {
		if !p.config.IsBlocked(project) {
			c.customers++
		}
	}

	for i := range p.shards {
		for project, verdict := range p.sweep(&p.shards[i], now) {
			p.count(&c, project, verdict)
		}
	}
	return c
}

// needsUsage reports whether to read the usage of all projects. That is expensive, and anyone can send made-up ids. So
// it's rare, unless a refused id is a customer.
func (p *projects) needsUsage(ctx context.Context, now tick) bool {
	switch age := now - p.lastAttempt; {
	case age < readInterval:
		return false
	case age >= calmInterval:
		return true
	}

	var unknown []uuid.UUID
	for _, project := range p.refused(now) {
		_, isRecent := p.recent[project]
		switch {
		case p.config.IsBlocked(project):
		case isRecent:
			return true
		default:
			unknown = append(unknown, project)
		}
	}
	if len(unknown) == 0 || now%readInterval != 0 {
		return false
	}

	// They may have become customers since the last read, so ask about a sample of them.
	rand.Shuffle(len(unknown), func(i, j int) { unknown[i], unknown[j] = unknown[j], unknown[i] }) //nolint:gosec // only a sample
	requests, err := p.config.Usage(ctx, unknown[:min(len(unknown), maxAsked)])
	return err == nil && len(requests) > 0 // usage reports its own outage
}

// refused returns the projects that had a credential refused in the last minute.
func (p *projects) refused(now tick) (all []uuid.UUID) {
	for i := range p.shards {
		s := &p.shards[i]
		s.mu.Lock()
		for project, seen := range s.seen {
			if seen.hasRefusal(now) {
				all = append(all, project)
			}
		}
		s.mu.Unlock()
	}
	return all
}

// sweep returns the verdicts of a shard, and removes the projects that are neither active nor customers. It returns no
// verdicts while the customers aren't known.
func (p *projects) sweep(s *shard, now tick) map[uuid.UUID]Verdict {
	found := map[uuid.UUID]Verdict{}
	s.mu.Lock()
	defer s.mu.Unlock()

	for project, seen := range s.seen {
		verdict, isActive := seen.verdict(now)
		_, isRecent := p.recent[project]
		switch {
		case isActive && p.recent != nil:
			found[project] = verdict
		case !isActive && !isRecent:
			delete(s.seen, project)
		}
	}
	return found
}

func (p *projects) count(c *census, project uuid.UUID, verdict Verdict) {
	used, isRecent := p.recent[project]
	if verdict != Admitted && (!isRecent || p.config.IsBlocked(project)) {
		return
	}

	// If a gateway with the same secrets admits the project, this one would too. So the wrongly signed credentials
	// aren't the project's usual ones.
	mayBeAdmittedElsewhere := p.lastRead-used.quietSince < window && !p.secretsDiffer
	if verdict == WronglySigned && mayBeAdmittedElsewhere {
		verdict = Admitted
	}
	c.projects[verdict]++
}

// readUsage updates the projects with recent usage. After an error, the last ones stay.
func (p *projects) readUsage(ctx context.Context, now tick) {
	p.lastAttempt = now
	requests, err := p.config.Usage(ctx, nil)
	if err != nil {
		p.log.Debug("can't tell whether the refused projects are customers", "error", err) // only Debug: usage reports its own outage
		return
	}

	followsPause := now-p.lastRead > 2*readInterval // the count may have changed at any time during the pause
	recent := make(map[uuid.UUID]use, len(requests))
	for project, count := range requests {
		before, known := p.recent[project]
		switch {
		case !known, followsPause && count != before.requests:
			before.quietSince = now
		case count > before.requests:
			before.quietSince = p.lastRead
		}
		recent[project] = use{count, before.quietSince}
		p.shardOf(project).reserve(project)
	}

	p.recent = recent
	p.lastRead = now
	p.secretsDiffer = p.config.SecretsDiffer(ctx)
}

// reserve gives a customer an entry, so that its refusals are noted even in a flood of made-up ids.
func (s *shard) reserve(project uuid.UUID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.seen[project]; !known && len(s.seen) < maxVerified {
		s.seen[project] = sightings{}
	}
}
