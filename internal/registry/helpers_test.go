package registry

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/testkit"
)

// table is an in-memory registry database.
type table struct {
	mu   sync.Mutex
	rows []changes.Change

	isFormer atomic.Bool // simulates a former primary, which can't commit
}

func (t *table) dump() []changes.Change {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.rows)
}

func (t *table) restore(rows []changes.Change) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rows = slices.Clone(rows)
}

// link is one gateway's connection to a table. Tests use it to inject faults.
type link struct {
	*table
	down       atomic.Bool
	losesReply atomic.Bool
	reads      atomic.Int64
	appends    atomic.Int64

	beforeAppend  func(context.Context) // runs once, before the next append
	refusesLogins atomic.Bool           // makes reads fail unless their connection is already open

	movedTo atomic.Pointer[table]                     // if set, new connections go here instead of to table
	open    [changes.Writer + 1]atomic.Pointer[table] // the server of each open connection
}

var (
	errDown      = errors.New("the database is down")
	errNoLogin   = errors.New("the password is wrong")
	errNoStandby = errors.New("no standby confirms the commit")
)

// connect returns the server behind a connection, opening the connection if necessary.
func (l *link) connect(which changes.Connections) *table {
	server := cmp.Or(l.open[which].Load(), l.movedTo.Load(), l.table)
	l.open[which].Store(server)
	return server
}

func (l *link) Reconnect(which changes.Connections) {
	l.open[which].Store(nil)
	if which == changes.Readers {
		l.open[changes.Searchers].Store(nil)
	}
}

func (l *link) Read(_ context.Context, q changes.Query, visit func(changes.Change) error) error {
	l.reads.Add(1)
	if l.down.Load() {
		return errDown
	}

	which := changes.Searchers
	switch {
	case q.Follows:
		which = changes.Readers
	case q.Probes:
		which = changes.Prober
	}
	if l.refusesLogins.Load() && l.open[which].Load() == nil {
		return errNoLogin
	}

	server := l.connect(which)
	if q.Needs.Number > 0 && !slices.ContainsFunc(server.dump(), func(c changes.Change) bool { return c.Position == q.Needs }) {
		return changes.ErrMissingChange
	}
	if q.Commits && server.isFormer.Load() {
		return errNoStandby
	}

	rows := slices.DeleteFunc(server.dump(), func(c changes.Change) bool {
		if len(q.Numbers) > 0 {
			return !slices.Contains(q.Numbers, c.Number)
		}
		return c.Number < q.From || (q.Project != uuid.Nil && c.Project != q.Project) || (q.NoKeys && c.KeyID != "")
	})
	if q.Latest {
		slices.Reverse(rows)
	}
	if q.Limit > 0 {
		rows = rows[:min(len(rows), q.Limit)]
	}

	seen := map[string]bool{}
	for _, row := range rows {
		subject := row.Project.String() + row.KeyID
		if q.Latest && seen[subject] {
			continue
		}
		seen[subject] = true
		if err := visit(row); err != nil {
			return err
		}
	}
	return nil
}

func (l *link) Append(ctx context.Context, last changes.Position, added []changes.Change) error {
	l.appends.Add(1)
	time.Sleep(time.Millisecond) // advances the fake clock, so that an endless retry loop times out
	if hook := l.beforeAppend; hook != nil {
		l.beforeAppend = nil
		hook(ctx)
	}
	if l.down.Load() || ctx.Err() != nil {
		return changes.ErrNotApplied
	}

	server := l.connect(changes.Writer)
	server.mu.Lock()
	defer server.mu.Unlock()
	var current changes.Position
	if len(server.rows) > 0 {
		current = server.rows[len(server.rows)-1].Position
	}
	if err := changes.CheckLast(last, current); err != nil {
		return err
	}
	if server.isFormer.Load() {
		return errNoStandby
	}

	server.rows = append(server.rows, added...)
	if l.losesReply.Swap(false) {
		return errLostReply
	}
	return nil
}

var errLostReply = errors.New("the reply was lost")

func (l *link) Close() error { return nil }

var (
	manager, acme, globex, listed, routed = uuid.UUID{1}, uuid.UUID{2}, uuid.UUID{3}, uuid.UUID{4}, uuid.UUID{5}

	author = Author{RequestID: "request", KeyID: "signup"}
)

const plans = "plans: {free: {requests_per_minute: 10}, pro: {requests_per_minute: 100}}\n"

// gateway is a Registry that follows a table.
type gateway struct {
	*Registry
	t      *testing.T
	link   *link
	policy atomic.Pointer[policy.Policy]
	log    testkit.Log
}

// inBubble runs a test with an empty table, on a fake clock.
func inBubble(t *testing.T, test func(*testing.T, *table)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, &table{}) })
}

func start(t *testing.T, db *table, file string) *gateway { return startAt(t, &link{table: db}, file) }

func startAt(t *testing.T, l *link, file string) *gateway {
	g := &gateway{t: t, link: l}
	g.setFile(file)
	g.Registry = Follow(l, Config{
		Managers: []uuid.UUID{manager}, File: g.policy.Load, Timeout: 2 * time.Second, Logger: slog.New(slog.NewTextHandler(&g.log, nil)),
	})
	t.Cleanup(func() { _ = g.Close() })
	return g
}

// setFile replaces the policy file. Placeholders such as ACME in text are replaced with project ids.
func (g *gateway) setFile(text string) {
	g.t.Helper()
	ids := strings.NewReplacer("MANAGER", manager.String(), "ACME", acme.String(), "GLOBEX", globex.String(),
		"LISTED", listed.String(), "ROUTED", routed.String())
	file, err := policy.Parse("policy.yaml", []byte(ids.Replace(text)))
	g.must(err)
	g.policy.Store(file)
}

func (g *gateway) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

func (g *gateway) create(id uuid.UUID, body string) error {
	_, _, err := g.Create(g.t.Context(), author, id, []byte(body))
	return err
}

func (g *gateway) patch(id uuid.UUID, body string) error {
	_, err := g.Patch(g.t.Context(), author, id, []byte(body))
	return err
}

func (g *gateway) remove(id uuid.UUID) error {
	_, err := g.Remove(g.t.Context(), author, id)
	return err
}

func (g *gateway) revoke(project uuid.UUID, id string, signed bool) error {
	_, err := g.Revoke(g.t.Context(), author, project, id, signed)
	return err
}

func (g *gateway) issue(project uuid.UUID, body string) (id, secret string) {
	g.t.Helper()
	key, secret, err := g.Issue(g.t.Context(), author, project, []byte(body))
	g.must(err)
	return key.ID, secret
}

// admits returns the outcome of a lock request with an issued key: "in" (admitted), "401", "403" or "503".
func (g *gateway) admits(secret string) string {
	p, revoked, err := g.Verify([]byte(secret))
	refusal, _ := errors.AsType[*auth.Refusal](err)
	switch {
	case refusal != nil && refusal.Unavailable:
		return "503"
	case refusal != nil || revoked:
		return "401"
	}
	return g.admitsSigned(p.Project, p.KeyID)
}

func (g *gateway) admitsSigned(id uuid.UUID, keyID string) string {
	if g.CheckKnown(id) != nil {
		return "503"
	}

	switch project := g.Policy().Project(id); {
	case project.Revoked(keyID):
		return "401"
	case project.Blocked():
		return "403"
	}
	return "in"
}

func (g *gateway) wantAdmits(when, secret, want string) {
	g.t.Helper()
	if got := g.admits(secret); got != want {
		g.t.Errorf("%s, the key got %s, want %s", when, got, want)
	}
}

// settle waits until all gateways have read the table and rechecked their policy files.
func settle() {
	time.Sleep(2 * followInterval)
	synctest.Wait()
}

// outcome returns a short label for the result of a call.
func outcome(err error) string {
	refusal, isRefusal := errors.AsType[*Refusal](err)
	switch {
	case err == nil:
		return "ok"
	case isRefusal:
		return map[Reason]string{Invalid: "invalid", NotFound: "not found", Conflict: "conflict"}[refusal.Reason]
	case errors.Is(err, changes.ErrNotApplied):
		return "not applied"
	}
	return "unknown"
}

func wantOutcome(t *testing.T, call string, err error, want string) {
	t.Helper()
	if got := outcome(err); got != want {
		t.Errorf("%s: got %s (%v), want %s", call, got, err, want)
	}
}
