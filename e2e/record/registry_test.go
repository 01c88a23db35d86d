package record

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// issuedKey is an entry under "keys" in registry.json.
type issuedKey struct {
	fixture.Customer
	Role        string   `json:"role"`
	Permissions []string `json:"permissions"`
	State       string   `json:"state"` // the outcome of using the key at the end of the scenario
}

// fillRegistry registers projects and keys in each state. It returns an issued key that was revoked.
func (r *recording) fillRegistry() *issuedKey {
	acme := r.register(`{"name":"acme","plan":"pro","billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,
		"locks_per_minute":2400,"requests_per_minute":600,"requests_per_hour":9000,"requests_per_day":"unlimited"}`)
	r.adopt(acme, "works", object{"label": "server", "permissions": []string{"orders", "locks.manage"}})
	r.issue(acme, "works", object{"role": "anon", "expires_at": "2112-01-01T00:00:00Z"})

	leaked := r.issue(acme, "revoked", object{"label": "leaked"})
	r.fleet.Change(http.MethodDelete, leaked.KeyPath(), "")
	expired := r.adopt(acme, "expired", object{})
	r.fleet.Change(http.MethodPatch, expired.KeyPath(), `{"expires_at":"2020-01-01T00:00:00Z"}`)
	r.fleet.Change(http.MethodDelete, acme+"/keys/deploy-1?signed=true", "")

	gone := r.register(`{"name":"gone","plan":"free"}`)
	r.issue(gone, "revoked", object{})
	r.fleet.Change(http.MethodDelete, gone, "")

	unpaid := r.register(`{"name":"unpaid","plan":"free"}`)
	r.issue(unpaid, "denied", object{})
	r.fleet.Change(http.MethodPatch, unpaid, `{"suspended":"fully"}`)
	return leaked
}

func (r *recording) register(body string) (projectPath string) {
	projectPath = fixture.RegistryPath(uuid.New())
	r.fleet.Change(http.MethodPut, projectPath, body)
	return projectPath
}

func (r *recording) issue(projectPath, finalState string, body object) *issuedKey {
	key := &issuedKey{State: finalState}
	r.fleet.Change(http.MethodPost, projectPath+"/keys", asJSON(r.t, body)).Parse(key)
	r.keys = append(r.keys, key)
	return key
}

func (r *recording) adopt(projectPath, finalState string, body object) *issuedKey {
	secret := "old-" + rand.Text()
	body["sha256"] = fmt.Sprintf("%x", sha256.Sum256([]byte(secret)))

	key := r.issue(projectPath, finalState, body)
	key.Key = secret
	return key
}

// listRegistry records the registry's lists and the number of its last change.
func (r *recording) listRegistry() {
	type lists struct{ Projects, Keys, Changes []object }
	get := func(path string) (page lists) {
		r.fleet.Change(http.MethodGet, path, "").Parse(&page)
		return page
	}

	registered := get("/registry/projects").Projects
	var keys []object
	for _, project := range registered {
		keys = append(keys, get(fmt.Sprintf("/registry/projects/%s/keys", project["project_id"])).Keys...)
	}
	changes := get("/registry/changes").Changes

	r.registry = object{"keys": r.keys, "projects": registered, "listed_keys": keys, "changes": changes}
	r.records["receipts"] = object{"last": len(changes)}
}

// tryKeys checks that the release treats each key according to its recorded state.
func (r *recording) tryKeys() {
	statuses := map[string]int{
		"works":   http.StatusOK,
		"revoked": http.StatusUnauthorized,
		"expired": http.StatusUnauthorized,
		"denied":  http.StatusForbidden,
	}
	for _, key := range r.keys {
		r.send(r.g.ClientWith(r.t, key.Key), harness.Get("/page"), statuses[key.State])
	}
}
