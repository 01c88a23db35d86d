package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// importAuthor is stored as the author of the changes that Import makes.
const importAuthor = "gateway registry import"

// ImportResult describes what Import did with the projects in the policy file.
type ImportResult struct {
	Added       []uuid.UUID
	Existing    []uuid.UUID      // already registered; only revocations and suspensions were copied
	Skipped     []SkippedProject // must stay in the file
	Revocations int              // number of revocations that were added
}

// SkippedProject is a project that Import skipped.
type SkippedProject struct {
	Project uuid.UUID
	Why     string // a phrase like "it's a manager"
}

// Import atomically copies the policy file's projects and their revocations into the registry. It's idempotent.
func (r *Registry) Import(ctx context.Context) (result ImportResult, err error) {
	err = r.write(ctx, Author{RequestID: uuid.NewString(), KeyID: importAuthor}, func(d *draft) error {
		i := importer{draft: d, newNames: nameIndex{}}
		var mistakes []error
		for _, id := range d.file.file.IDs() {
			if why := r.whyNotImported(d, id); why != "" {
				i.Skipped = append(i.Skipped, SkippedProject{id, why})
			} else if err := i.add(id); err != nil && len(mistakes) < maxFindings {
				line := d.file.file.Project(id).Line
				mistakes = append(mistakes, errors.New(d.file.file.Warning(line, "projects."+id.String(), err.Error())))
			}
		}

		result = i.ImportResult
		return errors.Join(mistakes...)
	})
	if err != nil {
		return ImportResult{}, err
	}
	return result, nil
}

func (r *Registry) whyNotImported(d *draft, id uuid.UUID) string {
	switch {
	case id == uuid.Nil:
		return "no credential has this project id"
	case r.IsManager(id):
		return "it's a manager"
	case d.file.named().privileged[id]:
		return "a route or an issuer refers to it"
	case d.file.file.Project(id).AllowedIPs != nil:
		return "it has allowed_ips, which the registry can't store"
	case !d.file.file.Project(id).Listed() && d.projects[id] == nil:
		return "another project's entry revokes one of its keys, so move that revocation to an entry of its own first"
	}
	return ""
}

type importer struct {
	*draft
	ImportResult
	newNames nameIndex // names of the projects added so far
}

// add puts the changes for one project into the draft. Its revocations come first, so that a gateway that reads the
// changes in pages never sees the project without them.
func (i *importer) add(id uuid.UUID) error {
	inFile := i.file.file.Project(id)
	existing := i.projects[id]
	if existing == nil {
		existing = &project{}
	}

	if err := i.addRevocations(id, existing); err != nil {
		return err
	}

	if existing.entry != nil {
		i.Existing = append(i.Existing, id)
		i.suspend(id, *existing.entry, inFile.Suspension)
		return nil
	}

	entry, err := entryIn(i.file.file, id)
	if err != nil {
		return err
	}
	if len(i.names.with(entry.Name))+len(i.newNames.with(entry.Name)) > 0 && entry.Name != "" {
		return errors.New("another project has this name, or one that differs only in letter case, spaces or invisible characters; " +
			"rename one of them")
	}
	i.newNames.add(entry.Name, id)
	i.Added = append(i.Added, id)
	i.putEntry(id, entry)
	return nil
}

// addRevocations revokes every key id that the policy file revokes, or returns an error. If a revoked_keys item is
// malformed, both its literal text and the id that was probably intended are revoked. Either could be a real key's id.
func (i *importer) addRevocations(id uuid.UUID, existing *project) error {
	inFile := i.file.file.Project(id)
	if inFile.HidesRevokedIDs() {
		return errors.New("an item in revoked_keys contains a key along with other text, which may be an id or a secret; list only ids")
	}

	for _, keyID := range slices.Compact(inFile.RevokedIDs()) {
		if keyID == "" || !utf8.ValidString(keyID) || strings.ContainsRune(keyID, 0) {
			return fmt.Errorf("the revoked id %.100q can't be stored in a database; correct it, or revoke the key by replacing the secret", keyID)
		}
		if err := i.checkRevokedItem(keyID); err != nil {
			return err
		}
		if key := orSigned(existing.key(keyID), id, keyID); !key.Revoked {
			i.revoke(key)
			i.Revocations++
		}
	}
	return nil
}

// suspend copies a registered project's suspension from the policy file, so that removing the file's entry doesn't lift it.
func (i *importer) suspend(id uuid.UUID, entry Entry, suspension string) {
	if !entry.Removed && isStricterSuspension(suspension, entry.Suspended) {
		entry.Suspended = suspension
		i.putEntry(id, entry)
	}
}

// entryIn converts a project in the policy file to an Entry, applying the same validation as the API.
func entryIn(file *policy.Policy, id uuid.UUID) (Entry, error) {
	p := file.Project(id)
	patch := members{}
	for name, text := range map[string]string{"name": p.Name, "plan": p.Plan, "suspended": p.Suspension} {
		if text != "" {
			patch[name], _ = json.Marshal(text) // can't fail for a string
		}
	}
	for _, limit := range ownLimits(file, id) {
		patch[limit.Field] = LimitValue(limit)
	}
	return Entry{}.patched(patch, file)
}

// LimitValue encodes a limit as a JSON number or string, or as null if it's unlimited.
func LimitValue(limit policy.Explanation) json.RawMessage {
	if _, err := strconv.ParseInt(limit.Value, 10, 64); err == nil {
		return json.RawMessage(limit.Value)
	}
	if limit.Value == limitdef.UnlimitedWord {
		return json.RawMessage("null")
	}
	return json.RawMessage(strconv.Quote(limit.Value))
}

// Copy atomically copies all changes from one registry into another, which must be empty or an earlier copy. It returns
// the number of changes that the target then has.
func Copy(ctx context.Context, from, to changes.Storage) (int, error) {
	// Read the target first, so that it can't be ahead of the source just because both are the same database.
	var last changes.Position
	err := to.Read(ctx, changes.Query{}, func(change changes.Change) error {
		last = change.Position
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("the target can't be read: %w", err)
	}

	var all []changes.Change
	err = from.Read(ctx, changes.Query{}, func(change changes.Change) error {
		all = append(all, change)
		_, err := decode(change)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("the source can't be read: %w", err)
	}

	// Registries that share a change share all earlier ones too.
	shared := 1 + slices.IndexFunc(all, func(change changes.Change) bool { return change.Position == last })
	if shared == 0 && last.Number > 0 {
		return 0, errors.New("the target already has changes that the source doesn't; copy to an empty registry")
	}

	if err := to.Append(ctx, last, all[shared:]); err != nil {
		return 0, fmt.Errorf("the target can't be written: %w", err)
	}
	return len(all), nil
}
