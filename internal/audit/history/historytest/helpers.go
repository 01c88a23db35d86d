package historytest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
)

// Project is the project of the events that Event returns.
const Project = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"

// Event returns a typical event of a class, for one of 4,096 locks.
func Event(class audit.Class, at time.Time) audit.Event {
	const protocol = "2006-01-02T15:04:05.000Z"
	at = at.UTC()
	random := strings.ReplaceAll(uuid.NewString(), "-", "")
	e := audit.Event{
		RequestID: uuid.NewString(), Time: at, ProjectID: Project, KeyID: "key_2026_07", CredentialKind: "service_role",
		Operation: "acquire", LockKey: "report:" + random[:3], Owner: random[16:], Holder: "worker-" + random[3:5] + " pid 4711",
		AcquiredAt: audit.Timestamp(at.Format(protocol)), ExpiresAt: audit.Timestamp(at.Add(30 * time.Second).Format(protocol)),
		TTLSeconds: 30, Status: http.StatusCreated, FencingToken: at.UnixMicro(), QuotaUsed: at.UnixMicro() % 600, QuotaLimit: 600,
		DurationMS: 0.731, Client: "10.0.0.7", Gateway: "gateway-7d9f8-1",
	}

	switch class {
	case audit.Ownership:
	case audit.Renewal:
		e.Operation = "renew"
		e.Status = http.StatusOK
	case audit.Unchanged:
		e.Status = http.StatusConflict
		e.Code = "lock_held"
	case audit.Forwarded:
		e.Operation = audit.Forward
	case audit.Routine:
		e.Operation = audit.Forward
		e.LockKey = ""
	case audit.Gap:
		e.Dropped = 1
	}
	return e
}

// Entries returns n new entries of a class.
func Entries(class audit.Class, n int) []*audit.Entry {
	entries := make([]*audit.Entry, n)
	for i := range entries {
		entries[i] = audit.NewEntry(Event(class, time.Now()))
	}
	return entries
}

// Failures returns n entries for a project's failed requests. The class is audit.Forwarded or audit.Unchanged.
func Failures(class audit.Class, project string, at time.Time, n int) []*audit.Entry {
	entries := make([]*audit.Entry, n)
	for i := range entries {
		e := Event(class, at)
		e.ProjectID = project
		if class == audit.Forwarded {
			e.Status = http.StatusBadGateway
		}
		entries[i] = audit.NewEntry(e)
	}
	return entries
}

// Open opens a history that is closed when the test ends.
func Open(t testing.TB, keeper audit.Keeper, r audit.Retention) audit.History {
	t.Helper()
	h, err := keeper.OpenHistory(r)
	check(t, err)
	t.Cleanup(func() { _ = h.Close() }) // the test may have closed it
	return h
}

// Append appends entries and fails the test on error.
func Append(t testing.TB, h audit.History, entries ...*audit.Entry) {
	t.Helper()
	if err := h.Append(t.Context(), entries); err != nil {
		t.Error(err)
	}
}

// Find runs a query and stops the test on error.
func Find(t testing.TB, h audit.History, q audit.Query) audit.Page {
	t.Helper()
	page, err := h.Find(t.Context(), q)
	check(t, err)
	return page
}

// Has reports whether the history finds an entry by its request id.
func Has(t testing.TB, h audit.History, e *audit.Entry) bool {
	t.Helper()
	return len(Find(t, h, audit.Query{RequestID: e.RequestID}).Entries) > 0
}

// empty removes all events, by opening the history with a size of one byte.
func empty(t testing.TB, keeper audit.Keeper) {
	t.Helper()
	h := Open(t, keeper, audit.Retention{Size: 1})
	Append(t, h)
	check(t, h.Close())
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
