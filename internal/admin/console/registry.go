package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/keys"
	"github.com/project-locks/gateway/internal/registry"
)

const (
	maxChanges     = 20 // changes on a project's page
	changesPerRead = 1000
)

var errRegistryDown = errors.New("the gateway's last attempt to read it failed; the Gateways page shows why")

// Registration holds a project's keys and change history from the registry.
type Registration struct {
	Keys     []IssuedKey // valid keys first
	MoreKeys int         // number of keys that aren't shown
	Caveats  []string    // why the keys' usage may be missing
	Changes  ChangeList
	Problem  error // why the changes can't be read
}

// IssuedKey is a key that the registry has issued or adopted, with its state.
type IssuedKey struct {
	registry.Key
	Budget   string // its own limits and what it has used of them; empty if it has none
	Adopted  bool
	Status   string     // "ok", "expired" or "revoked", plus ", still tried" if clients keep sending an invalid key
	LastUsed *time.Time // nil if the key has no recorded use
}

// ChangeList holds the latest changes to a project and its keys.
type ChangeList struct {
	Rows []ChangeRow // newest first
	More int         // number of older changes
}

// ChangeRow is a change with its description.
type ChangeRow struct {
	registry.Change
	Text string
}

// readRegistration reads a project's keys and changes from the registry. It returns the zero value if there is no registry.
func (c *Console) readRegistration(ctx context.Context, project uuid.UUID) (r Registration) {
	if c.Registry == nil {
		return r
	}

	issued := issuedKeys(c.Registry.Keys(project))
	r.Keys = issued[:min(len(issued), maxKeys)]
	r.MoreKeys = len(issued) - len(r.Keys)
	r.Caveats = c.addBudgets(ctx, r.Keys)

	if !c.Registry.Status().Up { // don't make the page wait for a read that is likely to fail
		r.Problem = errRegistryDown
		return r
	}
	r.Changes, r.Problem = c.changes.Get(project, func() (ChangeList, error) { return c.readChanges(ctx, project) })
	return r
}

// issuedKeys returns the keys with their status. It skips the entries that record the revocation of a signed key,
// because signed keys are shown in the table of used keys instead.
func issuedKeys(all []registry.Key) (keys []IssuedKey) {
	for _, key := range all {
		status := "ok"
		switch {
		case key.Signed:
			continue
		case key.Revoked:
			status = "revoked"
		case !key.IsLive(time.Now()):
			status = "expired"
		}
		keys = append(keys, IssuedKey{Key: key, Adopted: key.IsAdopted(), Status: status})
	}

	slices.SortStableFunc(keys, func(a, b IssuedKey) int { return compareBool(b.Status == "ok", a.Status == "ok") })
	return keys
}

// readChanges returns a project's latest changes. Each change stores only the new state, so describing it requires the
// previous state. readChanges therefore replays the project's entire history.
func (c *Console) readChanges(ctx context.Context, project uuid.UUID) (list ChangeList, err error) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()

	past := pastState{keys: map[string]registry.Key{}}
	for from := int64(0); ; {
		page, err := c.Registry.Changes(ctx, project, from, changesPerRead)
		if err != nil {
			return ChangeList{}, err
		}

		for _, change := range page {
			list.Rows = append(list.Rows, ChangeRow{change, past.apply(change)})
			from = change.Number + 1
		}
		older := max(0, len(list.Rows)-maxChanges)
		list.Rows = slices.Delete(list.Rows, 0, older)
		list.More += older

		if len(page) < changesPerRead {
			slices.Reverse(list.Rows)
			return list, nil
		}
	}
}

// pastState tracks a project's state while its changes are replayed.
type pastState struct {
	entry map[string]any          // JSON fields of the project's entry; nil while it isn't registered
	keys  map[string]registry.Key // unrevoked keys, by id

	wasRemoved bool
}

// apply applies the next change and returns its description.
func (p *pastState) apply(change registry.Change) string {
	if change.Key != nil {
		return p.applyKey(*change.Key)
	}
	if change.Entry.Removed {
		p.entry = nil
		p.wasRemoved = true
		return "Removed"
	}

	before := p.entry
	p.entry = registry.Project{Entry: *change.Entry}.Members()
	if before == nil {
		verb := "Added"
		if p.wasRemoved {
			verb = "Restored"
		}
		return strings.TrimSuffix(verb+" with "+differences(registry.Project{}.Members(), p.entry), " with ")
	}
	return "Set " + differences(before, p.entry)
}

func (p *pastState) applyKey(key registry.Key) string {
	switch {
	case key.Signed:
		return "Revoked " + key.ID + ", a signed key"
	case key.Revoked:
		delete(p.keys, key.ID)
		return "Revoked " + key.ID
	}

	before, isKnown := p.keys[key.ID]
	p.keys[key.ID] = key
	if isKnown {
		return describeKeyChange(before, key)
	}

	withLimits := strings.TrimSuffix(key.ID+" with "+keys.Budget{Limits: key.LimitsByName()}.LimitsText(), " with ")
	if key.IsAdopted() {
		return "Adopted " + withLimits
	}
	return "Issued " + withLimits
}

// describeKeyChange describes a change to a key's expiry, label, role, permissions or limits.
func describeKeyChange(before, after registry.Key) string {
	var parts []string
	if !after.ExpiresAt.Equal(before.ExpiresAt) {
		parts = append(parts, "expire at "+after.ExpiresAt.UTC().Format(minuteLayout))
	}

	shown := func(key registry.Key) map[string]any {
		fields := map[string]any{
			"label": cmp.Or(key.Label, "none"), "role": string(key.Role), "permissions": cmp.Or(strings.Join(key.Permissions, " "), "none"),
		}
		for field, limit := range key.LimitsByName() {
			fields[field] = limit
		}
		return fields
	}
	if others := differences(shown(before), shown(after)); others != "" {
		parts = append(parts, others)
	}
	return "Set " + after.ID + " to " + strings.Join(parts, ", ")
}

// differences describes the changed fields, for example `plan: pro (was free), max_leases: none (was 5)`.
func differences(before, after map[string]any) string {
	all := maps.Clone(before)
	maps.Copy(all, after)

	var parts []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		was, is := fieldText(before[name]), fieldText(after[name])
		switch {
		case was == is:
		case before[name] == nil:
			parts = append(parts, name+": "+is)
		default:
			parts = append(parts, fmt.Sprintf("%s: %s (was %s)", name, is, was))
		}
	}
	return strings.Join(parts, ", ")
}

func fieldText(value any) string {
	switch value := value.(type) {
	case nil:
		return "none"
	case json.RawMessage:
		return strings.Trim(string(value), `"`)
	}
	return fmt.Sprint(value)
}
