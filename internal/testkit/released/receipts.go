package released

import (
	"context"
	"encoding/json"
	"log/slog"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/testkit"
)

// emptyRegistry is a registry that has lost all its changes and refuses new ones.
type emptyRegistry struct{}

func (emptyRegistry) Read(context.Context, changes.Query, func(changes.Change) error) error {
	return nil
}
func (emptyRegistry) Reconnect(changes.Connections) {}
func (emptyRegistry) Close() error                  { return nil }

func (emptyRegistry) Append(context.Context, changes.Position, []changes.Change) error {
	return changes.ErrNotApplied
}

// follow starts a local copy of the registry, as a gateway would. Until stop is called, the copy compares itself with
// the stored receipts to detect lost changes.
func follow(storage changes.Storage, rows lists.Storage) (r *registry.Registry, stop func()) {
	r = registry.Follow(storage, registry.Config{Logger: slog.New(slog.DiscardHandler)})
	stopKeeping := r.KeepReceipts(registry.ReceiptsConfig{Lists: rows})
	return r, func() {
		stopKeeping()
		_ = r.Close() // it never fails
	}
}

// checkReceipts checks that the released gateway's receipts can be used to detect a wiped registry.
func checkReceipts(t *testing.T, rows lists.Storage) {
	t.Helper()
	r, stop := follow(emptyRegistry{}, rows)
	defer stop()

	testkit.Eventually(t, "the release's receipts show that an empty registry lacks changes", func() bool { return r.Status().LacksChanges })
}

// WantNoLoss checks that the released gateway's receipts don't show any lost registry changes. It first adds back the
// receipts for losses that a manager already accepted, as a gateway might. Those losses must not be reported again.
func WantNoLoss(t *testing.T, name string, keeper audit.Keeper, storage changes.Storage) {
	t.Helper()
	want := readRecords(t, name).Receipts
	rows := history.UsageAndListsOf(historytest.Open(t, keeper, audit.Retention{Age: keepForever})).Lists

	key := lists.Key{Group: "all", Name: "receipts"}
	_, err := lists.Merge(t.Context(), rows, lists.Receipts, 1, []lists.Key{key}, func(_ lists.Key, stored []byte) []byte {
		var row map[string][]registry.Receipt
		must(t, json.Unmarshal(stored, &row))
		row["receipts"] = append(row["receipts"], want.Accepted...)
		return []byte(asJSON(t, row))
	})
	must(t, err)

	r, stop := follow(storage, rows)
	defer stop()

	missing, err := r.Accept(t.Context(), registry.Author{RequestID: uuid.NewString()})
	if err != nil || len(missing) > 0 || r.Status().Change != want.Last {
		t.Errorf("the registry ends with change %d, and lacks %v, %v; want change %d, and no loss", r.Status().Change, missing, err, want.Last)
	}
}
