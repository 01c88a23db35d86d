package pgstore

// This file refuses acquires while there is an asynchronous standby, which can be promoted without the latest leases.
// It's the default, so it must not stop a gateway that is already serving: a standby that appears later, or whose name
// is removed from synchronous_standby_names, only causes a warning.

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/singleflight"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

const (
	standbyInterval = 10 * time.Second // time between background checks for a standby
	returnInterval  = time.Second      // how long acquires rely on a check that found a known standby disconnected
)

const asyncStandbyRemedy = "add the standby to synchronous_standby_names, which makes all commits wait for it. " +
	"If it's a backup program or a read replica that you never promote, set GATEWAY_POSTGRES_REQUIRE_STANDBY=false"

const disconnectedStandbyWarning = "PostgreSQL's asynchronous standby has disconnected, and promoting it could give a lock two owners. " +
	"Acquires will get 503 if it returns and isn't synchronous. If it's gone for good, this warning ends when the gateway restarts"

// backupTools is a regular expression, for both Go and PostgreSQL, that matches the application names of backup tools.
// The first four may have a suffix, such as a version or a server's name. The others must match exactly, because a
// standby that they restored may be named after them.
const backupTools = `(pg_basebackup|pg_receivewal|barman_|pg_probackup).*|pghoard|pgmoneta|wal-g`

// findStandbys selects the fields of a replication. An unprivileged user sees little more than the application name of
// a replication connection, so backup tools are recognized by name. Pghoard's own WAL receiver and older versions of
// WAL-G send no name, whereas a standby falls back to its cluster_name or "walreceiver". Only logical replication
// connects to a database.
const findStandbys = `SELECT ` + standbyNames + ` <> '', pg_postmaster_start_time(), ARRAY(
	SELECT DISTINCT r.application_name FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
	WHERE a.datid IS NULL AND r.application_name <> '' AND r.application_name !~ ('^(' || $1 || ')$') ORDER BY 1)`

// replication describes how a primary's commits reach its standbys.
type replication struct {
	isSynchronous bool      // commits wait for a standby
	serverStart   time.Time // changes with a failover or a restart
	standbys      []string  // application names of the connected standbys
}

func (r replication) isAsynchronous() bool { return !r.isSynchronous && len(r.standbys) > 0 }

// connections names the standbys and where an operator can see them.
func (r replication) connections() string {
	return `"` + strings.Join(r.standbys, `", "`) + `" in pg_stat_replication`
}

func (r replication) risk() string {
	return "PostgreSQL has an asynchronous standby (" + r.connections() + "), and promoting it could give a lock two owners"
}

func (r replication) refusalWarning() string {
	return "acquires get 503, because " + r.risk() + ": " + asyncStandbyRemedy
}

// guardMode determines what a gateway does about an asynchronous standby.
type guardMode int

const (
	unchecked   guardMode = iota // the server hasn't responded yet
	dormant                      // commits are synchronous
	warningOnly                  // acquires pass
	enforcing                    // acquires are refused while a standby is connected
)

// guardState is the outcome of all checks so far.
type guardState struct {
	mode guardMode
	last replication // result of the last check
}

// after returns the mode that follows a check.
func (g guardState) after(found replication) guardMode {
	// If commits stop being synchronous on the same server, the operator has cleared the name. That is the remedy for a
	// vanished standby, which stays listed until wal_sender_timeout has passed. A new server lists only live standbys.
	isNewServer := g.mode == dormant && !found.serverStart.Equal(g.last.serverStart)

	switch {
	case found.isSynchronous:
		return dormant
	case g.mode == enforcing:
		return enforcing
	case found.isAsynchronous() && (g.mode == unchecked || isNewServer):
		return enforcing
	}
	return warningOnly
}

func (g guardState) refuses() bool { return g.mode == enforcing && g.last.isAsynchronous() }

// standbyGuard holds the results of the checks for a standby.
type standbyGuard struct {
	checks    singleflight.Group
	lastCheck wait.LastTime

	mu    sync.Mutex
	state guardState
}

func (g *standbyGuard) load() guardState {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.state
}

// note records the result of a check and reports whether refusals begin with it.
func (g *standbyGuard) note(found replication) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	wasRefusing := g.state.refuses()
	g.state = guardState{mode: g.state.after(found), last: found}
	g.lastCheck.Note()
	return g.state.refuses() && !wasRefusing
}

// guardsStandby reports whether the default applies. Config.RequireStandby is stricter; see checkStandby.
func (c Config) guardsStandby() bool { return !c.RequireStandby && !c.NoStandbyCheck }

// admitAcquire returns an error if no lock may be granted. It checks the server before every refusal, so that the remedy
// works immediately.
func (s *pgStore) admitAcquire(ctx context.Context) error {
	isRecent := s.guard.lastCheck.IsWithin(returnInterval) // read first, so that the state is at least as recent
	state := s.guard.load()
	lastCommitWasAsync := s.standbys.Load() != nil && !s.isSynchronous()

	switch {
	case !s.config.guardsStandby(), state.mode == warningOnly, state.mode == dormant && !lastCommitWasAsync:
		return nil
	case state.mode == enforcing && !state.refuses() && isRecent:
		return nil
	case state.mode == unchecked:
		if err := s.checkReplication(ctx, s.decisionPool); err != nil {
			return fmt.Errorf("%w: %w", store.ErrNotApplied, err)
		}
	default: // use the other pool, so that refused clients can't delay renewals
		if err := s.checkReplication(ctx, s.maintenancePool); err != nil {
			return fmt.Errorf("%w: checking for a standby: %w; %w", store.ErrNotApplied, err, store.ErrIsolated)
		}
	}

	if state := s.guard.load(); state.refuses() {
		return store.Refusal("No locks are granted, because " + state.last.risk() + ". To fix this, " + asyncStandbyRemedy + ".")
	}
	return nil
}

// checkReplication updates the guard. Concurrent calls share one query.
func (s *pgStore) checkReplication(ctx context.Context, db *postgres.DB) error {
	checked := s.guard.checks.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(s.running, startTimeout)
		defer cancel()

		found, err := s.readReplication(ctx, db)
		if err == nil && s.guard.note(found) {
			s.log.Warn(found.refusalWarning())
		}
		return nil, err
	})

	select {
	case result := <-checked:
		return result.Err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *pgStore) readReplication(ctx context.Context, db *postgres.DB) (found replication, err error) {
	err = db.With(ctx, func(conn *pgx.Conn) error {
		err := conn.QueryRow(ctx, findStandbys, backupTools).Scan(&found.isSynchronous, &found.serverStart, &found.standbys)
		if postgres.Code(err) == postgres.NoPrivilege { // some servers hide their statistics views
			return conn.QueryRow(ctx, "SELECT "+standbyNames+" <> ''").Scan(&found.isSynchronous)
		}
		return err
	})
	return found, err
}

// watchStandbys keeps the problems and warnings up to date until ctx is done.
func (s *pgStore) watchStandbys(ctx context.Context) {
	for wait.Sleep(ctx, standbyInterval) {
		_ = s.checkReplication(ctx, s.maintenancePool) // Ping reports an outage
	}
}

// RefusesAcquires implements backend.Refuser.
func (s *pgStore) RefusesAcquires(bool) bool { return s.guard.load().refuses() }

// problems returns a problem while acquires are refused.
func (g *standbyGuard) problems() []health.Problem {
	if state := g.load(); state.refuses() {
		return []health.Problem{health.StandbyAsynchronous.New("see " + state.last.connections())}
	}
	return nil
}

// Warnings implements health.Warner.
func (s *pgStore) Warnings() []string {
	switch state := s.guard.load(); {
	case state.mode == warningOnly && state.last.isAsynchronous():
		return []string{"GATEWAY_STORE: " + state.last.risk() + ". After this gateway's next start, acquires will get 503. To prevent that, " + asyncStandbyRemedy}
	case state.mode == enforcing && !state.refuses():
		return []string{"GATEWAY_STORE: " + disconnectedStandbyWarning}
	}
	return nil
}
