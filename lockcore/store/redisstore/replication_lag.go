package redisstore

// Replicas can keep reporting to their primary and still be too far behind to confirm anything in time. Waiting for them
// would cost every holder its lock, and their reports prove that none has been promoted, so lock operations go on
// unconfirmed during a lag. But replicas that have just been cut off look the same for a moment, and excusing those gives
// locks second owners. This file tells the two apart. It applies only in the confirming state (replication.go), and never
// if Config.MinReplicas is set.
//
// When a lock operation misses its confirmation, the gateway starts sending lag probes to that primary. A probe writes,
// waits for a replica and checks the replicas, all on one connection. It's a miss if no replica confirms it although
// they're responding. Six seconds of consecutive misses are a lag. Any other result ends the lag and the probes, and the
// next missed confirmation starts afresh. During a lag, lock operations skip their wait.
//
// The invariants:
//
//  1. Only probes are evidence for a lag or a recovery from it. Clients' requests come at any pace, or not at all. Their
//     waits can also succeed without a replica's help: since Redis 7.2, WAIT covers only the connection's own writes, and
//     a request that gets 429 writes nothing.
//  2. A partition can't pass for a lag. Replicas that are cut off count as responding for two seconds (RESPONDING in
//     replicas.lua). A primary that was frozen reads their old reports as new, which adds the length of the freeze. So a
//     probe's delay counts only up to maxProbeDelay, and lagAfter exceeds the sum. Later freezes add nothing, because no
//     reports are left to read.
//  3. Nothing is excused that waiting would have confirmed. A probe waits at least as long as a lock operation does.
//  4. The excuse ends as soon as a replica catches up. Probes follow each other without a pause, so one is always waiting.
//     Replicas could otherwise catch up and be cut off between two probes, and would still seem to lag. If a probe hangs,
//     the excuse expires when that probe is overdue.
//  5. A lag excuses only the primary that was probed, and only while its replicas respond. Each pipeline that skips its
//     wait checks the replicas on its own connection, and fails if it finds silence or another replication ID.
//  6. A long stall can't hide a partition. A probe that is overdue, or during which a client's check found silence, suspends
//     the excuse until a later probe finds that a new report has arrived. The streak itself survives a delay of up to
//     maxStall, because an overloaded primary both stalls and has lagging replicas. If every stall cost another six
//     seconds, holders would lose their locks.
//  7. With a long timeout, a long stall fits within a punctual probe, so the pipelines rule it out themselves. Each must be
//     punctual, and follow an excused one closely. Otherwise it first waits until old reports can't mislead its check.
//
// One risk remains, and the manual lists it: a failover during a lag loses the newest leases, and a primary that is cut
// off during one keeps granting locks until its replicas count as silent. A stall that is too short to make a probe
// overdue postpones this by its length.
//
// The evidence is kept in memory, because it holds only for this gateway's timeout and only while it's fresh. Each gateway
// therefore needs its own six seconds, also after a restart. A client whose retries each reach another idle gateway would
// see those outages add up, so the gateway that missed a confirmation announces it, and the others start probing too. An
// announcement is no evidence, and probes never cause one, so gateways can't keep each other probing. A gateway that
// doesn't get it starts at its next request or health check.

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"
)

const (
	// lagAfter is how long probes have to keep missing before the replicas count as lagging.
	lagAfter = 6 * time.Second

	// minProbeWait is the shortest wait whose failure indicates lag. Network latency alone can make a shorter one fail
	// every time, and the remedy for that is a longer timeout.
	minProbeWait = 500 * time.Millisecond

	// maxProbeDelay is how much longer than its wait a probe may take before it's overdue.
	maxProbeDelay = time.Second

	// maxStall is the longest delay of a probe that doesn't restart the streak. With the default timeout, such a
	// probe ends before a failover does.
	maxStall = 3 * time.Second

	// silenceShowsAfter is how long after their last report replicas count as silent: RESPONDING, plus a margin.
	silenceShowsAfter = 2100 * time.Millisecond
)

// lag is a finding that a primary's replicas are lagging. The zero value excuses nothing.
type lag struct {
	id      string    // the primary's replication ID
	expires time.Time // time at which the next probe is overdue
}

func (l lag) isFresh() bool { return time.Now().Before(l.expires) }

// excuses reports whether the lag excuses a pipeline that ended with the given check.
func (l lag) excuses(check *replicaCheck) bool {
	state, id := check.result()
	return l.isFresh() && state == confirming && id == l.id
}

// newExcusedConfirmation returns the confirmation for a pipeline to the primary at addr during a lag.
func (s *redisStore) newExcusedConfirmation(ctx context.Context, addr string, current lag) *confirmation {
	c := &confirmation{lag: current, replicas: s.newReplicaCheck(ctx, addr)}
	if s.waitLimit() <= silenceShowsAfter {
		return c
	}

	// The probes are too long to notice a stall; see invariant 7.
	c.lag.expires = time.Now().Add(maxProbeDelay)
	if !s.replicationAt(addr).excused.IsWithin(maxProbeDelay) {
		c.wait = newWaitCommand(ctx, 1, silenceShowsAfter)
		c.lag.expires = c.lag.expires.Add(silenceShowsAfter)
	}
	return c
}

// missStreak tracks the consecutive lag probes that a primary's replicas have missed.
type missStreak struct {
	mu     sync.Mutex
	id     string        // the replication ID from the latest check
	length time.Duration // the time that the misses took, without stalls
	last   time.Time     // the end of the latest miss, or the start of the streak before its first miss
	lag    lag           // zero until the streak is long enough

	sawSilence   bool   // a check found no responding replicas during the current probe
	staleReports string // the primary's count of reports just after the latest stall
}

// restart discards the misses so far.
func (m *missStreak) restart() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.restartLocked()
}

func (m *missStreak) restartLocked() {
	m.length = 0
	m.last = time.Now()
	m.lag = lag{}
	m.sawSilence = false
	m.staleReports = ""
}

// noteCheck restarts the streak if a check found another primary. If it found no responding replicas, the current probe
// decides whether the streak ends, because a client's check can run before a stalled primary has read their reports.
func (m *missStreak) noteCheck(state replicaState, id string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if id != m.id {
		m.restartLocked()
	}
	if state != confirming {
		m.lag = lag{}
		m.sawSilence = true
	}
	m.id = id
}

// addMiss records a probe that has just missed after waiting for waitLimit, and that then read the given count of reports.
func (m *missStreak) addMiss(waitLimit time.Duration, reports string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	took := time.Since(m.last)
	dueAfter := waitLimit + maxProbeDelay
	hasStalled := took > dueAfter || m.sawSilence
	if took > waitLimit+maxStall || (hasStalled && reports == "") { // without a count, only a new streak rules out a partition
		m.restartLocked()
		return
	}

	m.length += min(took, dueAfter)
	m.last = time.Now()
	if hasStalled {
		m.sawSilence = false
		m.staleReports = reports
	}

	isStale := m.staleReports != "" && (reports == m.staleReports || reports == "")
	if !isStale && m.length >= lagAfter {
		m.lag = lag{id: m.id, expires: m.last.Add(dueAfter)}
	}
}

// latestLag returns the lag that the streak shows, which may be zero or expired.
func (m *missStreak) latestLag() lag {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lag
}

// announceMiss tells all gateways that the primary at addr missed a confirmation. It names the primary by one of its probe
// projects, because gateways may know it under different addresses.
func (s *redisStore) announceMiss(addr string) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()

	for project, server := range s.probesAt(ctx, addr) {
		_ = server.Publish(ctx, releasesChannel, missedPrefix+project.String()).Err() // best effort
		return
	}
}

// noteAnnouncedMiss starts probing a project's primary, unless this gateway never excuses a lag or never waits.
func (s *redisStore) noteAnnouncedMiss(project uuid.UUID) {
	if s.config.MinReplicas == 0 {
		s.startLagProbes(s.addrOf(project))
	}
}

// startLagProbes starts probing the primary at addr, and reports false if the probes were already running. They need no
// signal to stop: closing the store makes the current one fail.
func (s *redisStore) startLagProbes(addr string) bool {
	r := s.replicationAt(addr)
	if !r.isProbing.CompareAndSwap(false, true) {
		return false
	}

	log := s.log
	if addr != "" {
		log = log.With("primary", addr)
	}
	waitLimit := max(s.waitLimit(), minProbeWait)

	go func() {
		defer r.isProbing.Store(false)
		r.probeWhileMissed(log, waitLimit, func() *lagProbe { return s.sendLagProbe(addr, waitLimit) })
	}()
	return true
}

// probeWhileMissed sends one probe after another until one isn't a miss. A lag may be over before anyone sees its warning
// in the status, so it's logged too.
func (r *replication) probeWhileMissed(log *slog.Logger, waitLimit time.Duration, send func() *lagProbe) {
	r.misses.restart()
	defer r.misses.restart()

	for {
		began := time.Now()
		probe := send()
		if probe == nil {
			return
		}
		r.update(&probe.confirmation)

		// A wait that was cut short, as by CLIENT UNBLOCK, proves nothing. The margin allows for the server's clock.
		hasWaited := time.Since(began) >= waitLimit*9/10
		if !probe.isMissed() || !hasWaited || probe.replicas.state() != confirming {
			return
		}

		r.misses.addMiss(waitLimit, probe.reports)
		if r.isLagging() && r.loggedLag.OncePer(time.Minute) {
			log.Warn(laggingWarning)
		}
	}
}

// lagProbe is the result of a probe.
type lagProbe struct {
	confirmation

	// reports is the primary's line of statistics for REPLCONF, which changes whenever it reads a replica's report. It's
	// empty if the provider hides it.
	reports string
}

// sendLagProbe sends a probe to the primary at addr. It returns nil if the probe couldn't write.
func (s *redisStore) sendLagProbe(addr string, waitLimit time.Duration) *lagProbe {
	timeout := max(s.timeout, waitLimit+maxStall)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()

	check := s.newReplicaCheck(ctx, addr)
	if check == nil {
		return nil
	}
	write := check.withWrite(ctx)
	wait := newWaitCommand(ctx, 1, waitLimit)

	// After a stall, Redis ends overdue waits before it reads the reports that arrived meanwhile. A second wait lets it read
	// them. Otherwise the probe would overlook a confirmation, and the check would take the stall for silence.
	lastWait := newWaitCommand(ctx, 1, time.Millisecond)
	stats := redis.NewInfoCmd(ctx, "info", "commandstats")

	// Send the bare commands, because sendConfirmed would take the wrapped ones for a redirected pipeline's and drop them.
	pipe := check.server.WithTimeout(timeout).Pipeline()
	for _, command := range []redis.Cmder{write.Cmd, wait.IntCmd, lastWait.IntCmd, check.Cmd, stats} {
		_ = pipe.Process(ctx, command) // only queues the command
	}
	_, _ = pipe.Exec(ctx) // each command has its own error

	if write.state() != confirming {
		return nil
	}
	return &lagProbe{
		confirmation: confirmation{wait: lastWait, replicas: check},
		reports:      stats.Item("Commandstats", "cmdstat_replconf"),
	}
}
