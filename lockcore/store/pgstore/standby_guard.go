package pgstore

// This file refuses acquires if there is an asynchronous standby, which can be promoted without the latest leases.
// It's the default, so it must not stop a gateway that is already serving: only a standby present at startup counts.

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/singleflight"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

const standbyInterval = 10 * time.Second // time between background checks for a standby

const (
	asyncStandbyRisk   = "PostgreSQL has an asynchronous standby, and promoting it could give a lock two owners"
	asyncStandbyRemedy = "add the standby to synchronous_standby_names, which makes all commits wait for it. " +
		"If it's a read replica that you never promote, set GATEWAY_POSTGRES_REQUIRE_STANDBY=false"

	asyncStandbyWarning = "acquires get 503, because " + asyncStandbyRisk + ": " + asyncStandbyRemedy

	errAsyncStandby = store.Refusal("No locks are granted, because " + asyncStandbyRisk + ". To fix this, " + asyncStandbyRemedy + ".")
)

// findStandbys selects the synchronous standbys' names and whether any standby is connected. An unprivileged user sees
// little more than the application name of a replication connection, so backup tools are recognized by their default
// names. Only logical replication connects to a database.
const findStandbys = `SELECT ` + standbyNames + `, EXISTS (
	SELECT FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
	WHERE a.datid IS NULL AND r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_)')`

// replication describes how a primary's commits reach its standbys.
type replication int

const (
	noStandby replication = iota
	asynchronous
	synchronous
)

// guardState determines whether a gateway refuses acquires.
type guardState int

const (
	unchecked    guardState = iota // the server hasn't responded yet
	unguarded                      // the primary had no standby, so acquires pass from now on
	startedAsync                   // refusing until commits are synchronous
	guarded                        // commits are synchronous
	becameAsync                    // refusing until commits are synchronous again or no standby is left
)

// after returns the state that follows a check.
func (g guardState) after(found replication) guardState {
	switch {
	case g == unguarded:
		return unguarded
	case found == synchronous:
		return guarded
	case g == startedAsync: // even without a standby, because one that is cut off lags the most
		return startedAsync
	case found == noStandby: // a failover or the loss of the only standby must not stop the locks
		return unguarded
	case g == unchecked:
		return startedAsync
	}
	return becameAsync
}

func (g guardState) refuses() bool { return g == startedAsync || g == becameAsync }

// standbyGuard holds the results of the checks for a standby.
type standbyGuard struct {
	checks singleflight.Group

	mu    sync.Mutex
	state guardState
	found replication // result of the last check
}

func (g *standbyGuard) load() (guardState, replication) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.state, g.found
}

// note records the result of a check and reports whether refusals begin with it.
func (g *standbyGuard) note(found replication) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	wasRefusing := g.state.refuses()
	g.state = g.state.after(found)
	g.found = found
	return g.state.refuses() && !wasRefusing
}

// guardsStandby reports whether the default applies. Config.RequireStandby is stricter; see checkStandby.
func (c Config) guardsStandby() bool { return !c.RequireStandby && !c.NoStandbyCheck }

// admitAcquire returns an error if no lock may be granted. It checks the server before every refusal, so that the remedy
// works immediately.
func (s *pgStore) admitAcquire(ctx context.Context) error {
	state, _ := s.guard.load()
	lastCommitWasAsync := s.standbys.Load() != nil && !s.isSynchronous()

	switch {
	case !s.config.guardsStandby(), state == unguarded, state == guarded && !lastCommitWasAsync:
		return nil
	case state == unchecked:
		if err := s.checkReplication(ctx, s.decisionPool); err != nil {
			return fmt.Errorf("%w: %w", store.ErrNotApplied, err)
		}
	default: // use the other pool, so that refused clients can't delay renewals
		if err := s.checkReplication(ctx, s.maintenancePool); err != nil {
			return fmt.Errorf("%w: checking for a standby: %w; %w", store.ErrNotApplied, err, store.ErrIsolated)
		}
	}

	if state, _ := s.guard.load(); state.refuses() {
		return errAsyncStandby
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
			s.log.Warn(asyncStandbyWarning)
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

func (s *pgStore) readReplication(ctx context.Context, db *postgres.DB) (replication, error) {
	var names string
	var hasStandby bool
	err := db.With(ctx, func(conn *pgx.Conn) error {
		err := conn.QueryRow(ctx, findStandbys).Scan(&names, &hasStandby)
		if postgres.Code(err) == postgres.NoPrivilege { // some servers hide their statistics views
			return conn.QueryRow(ctx, "SELECT "+standbyNames).Scan(&names)
		}
		return err
	})
	if err != nil {
		return noStandby, err
	}

	switch {
	case names != "":
		return synchronous, nil
	case hasStandby:
		return asynchronous, nil
	}
	return noStandby, nil
}

// watchStandbys keeps the problems and warnings up to date until ctx is done.
func (s *pgStore) watchStandbys(ctx context.Context) {
	for wait.Sleep(ctx, standbyInterval) {
		_ = s.checkReplication(ctx, s.maintenancePool) // Ping reports an outage
	}
}

// problems returns a problem while acquires are refused.
func (g *standbyGuard) problems() []health.Problem {
	switch state, found := g.load(); {
	case !state.refuses():
		return nil
	case found == noStandby:
		return []health.Problem{health.StandbyAsynchronous.New("The standby has disconnected. If it's gone for good, restart the gateway")}
	}
	return []health.Problem{health.StandbyAsynchronous.New("")}
}

// Warnings implements health.Warner.
func (s *pgStore) Warnings() []string {
	if state, found := s.guard.load(); state == unguarded && found == asynchronous {
		return []string{"GATEWAY_STORE: " + asyncStandbyRisk + ". After this gateway's next start, acquires will get 503. To prevent that, " + asyncStandbyRemedy}
	}
	return nil
}
