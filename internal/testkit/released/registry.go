package released

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// savedRegistry is the content of registry.json: the keys that a gateway issued and its final list responses.
type savedRegistry struct {
	Keys       []issuedKey
	Projects   []any
	ListedKeys []any `json:"listed_keys"`
	Changes    []any
}

type issuedKey struct {
	Key         string
	Project     uuid.UUID `json:"project_id"`
	ID          string    `json:"key_id"`
	Role        auth.Kind
	Permissions []string
	State       string // see stateOf
}

// WantRegistry checks that storage holds exactly the registry in registry.json, that each key is accepted or
// refused as before, and that the registry accepts new changes.
func WantRegistry(t *testing.T, name string, storage changes.Storage) {
	t.Helper()
	var want savedRegistry
	must(t, json.Unmarshal(Read(t, name, "registry.json"), &want))
	r, err := registry.Load(t.Context(), storage, registry.Config{})
	must(t, err)

	projects := r.Projects(uuid.Nil, len(want.Projects)+1)
	var keys []registry.Key
	for _, p := range projects {
		keys = append(keys, r.Keys(p.ID)...)
		if found, err := r.Named(p.Name); p.Name != "" && (err != nil || len(found) != 1 || found[0].ID != p.ID) {
			t.Errorf("searching for %+q found %v, %v; want %s", p.Name, found, err, p.ID)
		}
	}
	history, err := r.Changes(t.Context(), uuid.Nil, 1, len(want.Changes)+1)
	must(t, err)

	wantList(t, "projects", projects, want.Projects)
	wantList(t, "keys", keys, want.ListedKeys)
	wantList(t, "changes", history, want.Changes)

	for _, key := range want.Keys {
		key.check(t, r)
	}

	revoked := want.Keys[0]
	_, err = r.Revoke(t.Context(), registry.Author{RequestID: uuid.NewString()}, revoked.Project, revoked.ID, false)
	must(t, err)
	revoked.State = "revoked"
	revoked.check(t, r)
}

// wantList compares list with the JSON that the released gateway returned for it.
func wantList(t *testing.T, what string, list any, want []any) {
	t.Helper()
	var got []any
	must(t, json.Unmarshal([]byte(asJSON(t, list)), &got))
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the %s are\n%s\nwant\n%s", what, asJSON(t, got), asJSON(t, want))
	}
}

func (k issuedKey) check(t *testing.T, r *registry.Registry) {
	t.Helper()
	p, _ := r.Principal([]byte(k.Key))
	if p.Project != k.Project || p.KeyID != k.ID || p.Kind != k.Role || !slices.Equal(p.Permissions, k.Permissions) {
		t.Errorf("the key %s belongs to %+v, want the project %s, the role %s and the permissions %q", k.ID, p, k.Project, k.Role, k.Permissions)
	}
	if got := stateOf(r, k.Key); got != k.State {
		t.Errorf("the state of the key %s is %q, want %q", k.ID, got, k.State)
	}
}

// stateOf returns the outcome of authenticating with an issued key, such as "works" or "revoked".
func stateOf(r *registry.Registry, key string) string {
	p, revoked, err := r.Verify([]byte(key))
	refusal, _ := errors.AsType[*auth.Refusal](err)

	switch project := r.Policy().Project(p.Project); {
	case refusal != nil && refusal.Expired != nil:
		return "expired"
	case err != nil:
		return err.Error()
	case revoked:
		return "revoked"
	case project.Denied:
		return "denied"
	case project.Suspended:
		return "suspended"
	}
	return "works"
}
