package registry

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// model says what the registry should hold, without changes, numbers or gateways.
type model struct {
	projects map[uuid.UUID]modelProject
	keys     map[string]modelKey // by the key itself
}

type modelProject struct {
	name                              string
	suspended, removed, revokesSigned bool
}

type modelKey struct {
	project uuid.UUID
	id      string
	revoked bool
}

func (m model) clone() model { return model{maps.Clone(m.projects), maps.Clone(m.keys)} }

func (m model) has(id uuid.UUID) bool {
	p, known := m.projects[id]
	return known && !p.removed
}

func (m model) isTaken(name string, by uuid.UUID) bool {
	for id, p := range m.projects {
		if id != by && !p.removed && strings.EqualFold(p.name, name) {
			return true
		}
	}
	return false
}

func (m model) admits(id uuid.UUID, revoked bool) string {
	switch p := m.projects[id]; {
	case revoked:
		return "401"
	case p.removed || p.suspended:
		return "403"
	}
	return "in"
}

// world has three gateways, and the model that they are compared with.
type world struct {
	t        *testing.T
	random   *rand.Rand
	db       *table
	gateways []*gateway
	model    model
	secrets  []string // all keys that a call has returned
	steps    []string

	cutOff     map[*gateway]model // what each gateway without a database knew last
	dump       []changes.Change
	dumpsModel model
}

func TestRegistry_ThreeGatewaysAgreeWithAModel(t *testing.T) {
	for seed := range uint64(30) {
		inBubble(t, func(t *testing.T, db *table) {
			w := &world{
				t: t, random: rand.New(rand.NewPCG(seed, 0)), db: db, steps: []string{fmt.Sprint("seed ", seed)},
				model: model{map[uuid.UUID]modelProject{}, map[string]modelKey{}}, cutOff: map[*gateway]model{},
			}
			for range 3 {
				w.gateways = append(w.gateways, start(t, db, plans))
			}

			for range 150 {
				w.step()
			}
			w.compare()
		})
	}
}

func pick[T any](w *world, choices ...T) T { return choices[w.random.IntN(len(choices))] }

func (w *world) note(format string, args ...any) {
	w.steps = append(w.steps, fmt.Sprintf(format, args...))
}

func (w *world) want(what, got, want string) {
	w.t.Helper()
	if got != want {
		w.t.Fatalf("%s: got %s, want %s, after these steps:\n%s", what, got, want, strings.Join(w.steps, "\n"))
	}
}

func (w *world) step() {
	i := w.random.IntN(len(w.gateways))
	g := w.gateways[i]

	switch n := w.random.IntN(100); {
	case n < 3 && !g.link.down.Load():
		w.note("gateway %d loses the database", i)
		settle()
		w.cutOff[g] = w.model.clone()
		g.link.down.Store(true)
	case n < 15:
		w.note("gateway %d has the database", i)
		delete(w.cutOff, g)
		g.link.down.Store(false)
	case n < 19:
		w.note("dump")
		w.dump = w.db.dump()
		w.dumpsModel = w.model.clone()
	case n < 23 && len(w.dump) > 0:
		w.restore()
	case n < 26 && !g.link.down.Load():
		w.note("gateway %d restarts", i)
		_ = g.Close()
		w.gateways[i] = start(w.t, w.db, plans)
	case n < 34:
		w.compare()
	default:
		// Sometimes another gateway writes between this one's check and its append.
		if other := w.gateways[(i+1)%len(w.gateways)]; n < 50 {
			g.link.beforeAppend = func(context.Context) { w.call(other, false) }
		}
		w.call(g, n >= 90)
		g.link.beforeAppend = nil
	}
}

// restore goes through an empty table, during which nothing may change for a caller.
func (w *world) restore() {
	w.note("restore")
	if pick(w, true, false) {
		settle()
		w.db.restore(nil)
		settle()
		for _, g := range w.gateways {
			if _, isCutOff := w.cutOff[g]; !isCutOff {
				w.compareOne(g, w.model, "503")
			}
		}
	}

	w.db.restore(w.dump)
	w.model = w.dumpsModel.clone()
	if pick(w, true, false) { // otherwise new changes may take the numbers of the lost ones, before a gateway has looked
		w.compare()
	}
}

// call makes a random call, and compares its result with the model's.
func (w *world) call(g *gateway, losesReply bool) {
	id := uuid.UUID{0xa0, pick[byte](w, 0, 1, 2, 3)}
	call := pick(w, w.create, w.create, w.rename, w.suspend, w.remove, w.issue, w.issue, w.revoke, w.revokeSigned)

	g.link.losesReply.Store(losesReply)
	defer g.link.losesReply.Store(false)
	apply, err := call(g, id)
	w.note("  at gateway %d: %s", slices.Index(w.gateways, g), outcome(err))

	if g.link.down.Load() {
		w.want("a call without the database", outcome(err), "not applied")
		return
	}

	want := apply()
	if want == "ok" && losesReply {
		want = "unknown"
	}
	w.want("the last call", outcome(err), want)
}

// Each of the following makes a call. It returns a function that does the same in the model, and names the outcome.

func (w *world) create(g *gateway, id uuid.UUID) (func() string, error) {
	name := pick(w, "a", "A", "b", "c", "d", "e")
	w.note("create %s as %s", id, name)
	return func() string {
		switch {
		case w.model.has(id) && w.model.projects[id].name == name && !w.model.projects[id].suspended:
			return "ok"
		case w.model.has(id) || w.model.isTaken(name, id):
			return "conflict"
		}
		w.model.projects[id] = modelProject{name: name, revokesSigned: w.model.projects[id].revokesSigned}
		return "ok"
	}, g.create(id, fmt.Sprintf(`{"name": %q}`, name))
}

// changing returns the model's side of a call that needs a registered project.
func (w *world) changing(id uuid.UUID, change func(*modelProject) string) func() string {
	return func() string {
		if !w.model.has(id) {
			return "not found"
		}
		p := w.model.projects[id]
		result := change(&p)
		w.model.projects[id] = p
		return result
	}
}

func (w *world) rename(g *gateway, id uuid.UUID) (func() string, error) {
	name := pick(w, "a", "B", "c")
	w.note("rename %s to %s", id, name)
	return w.changing(id, func(p *modelProject) string {
		if w.model.isTaken(name, id) {
			return "conflict"
		}
		p.name = name
		return "ok"
	}), g.patch(id, fmt.Sprintf(`{"name": %q}`, name))
}

func (w *world) suspend(g *gateway, id uuid.UUID) (func() string, error) {
	value := pick(w, `"fully"`, `"partly"`, "false", "null")
	w.note("suspend %s: %s", id, value)
	return w.changing(id, func(p *modelProject) string {
		p.suspended = strings.HasSuffix(value, `ly"`)
		return "ok"
	}), g.patch(id, `{"suspended": `+value+`}`)
}

func (w *world) remove(g *gateway, id uuid.UUID) (func() string, error) {
	w.note("remove %s", id)
	return func() string {
		p, known := w.model.projects[id]
		if !known {
			return "not found"
		}

		p.removed = true
		w.model.projects[id] = p
		for secret, key := range w.model.keys {
			key.revoked = key.revoked || key.project == id
			w.model.keys[secret] = key
		}
		return "ok"
	}, g.remove(id)
}

func (w *world) issue(g *gateway, id uuid.UUID) (func() string, error) {
	w.note("issue a key of %s", id)
	key, secret, err := g.Issue(w.t.Context(), author, id, nil)
	return w.changing(id, func(*modelProject) string {
		if secret == "" {
			return "ok"
		}
		w.model.keys[secret] = modelKey{project: id, id: key.ID}
		w.secrets = append(w.secrets, secret)

		if other := pick(w, w.gateways...); !other.link.down.Load() {
			w.want("a new key, at once", other.admits(secret), w.model.admits(id, false))
		}
		return "ok"
	}), err
}

func (w *world) revoke(g *gateway, id uuid.UUID) (func() string, error) {
	secret := pick(w, append([]string{"none"}, w.secrets...)...)
	key, known := w.model.keys[secret]
	if !known {
		key = modelKey{project: id, id: "unknown"}
	}

	w.note("revoke %s of %s", key.id, key.project)
	return w.changing(key.project, func(*modelProject) string {
		if !known {
			return "not found"
		}
		key.revoked = true
		w.model.keys[secret] = key
		return "ok"
	}), g.revoke(key.project, key.id, false)
}

func (w *world) revokeSigned(g *gateway, id uuid.UUID) (func() string, error) {
	w.note("revoke the signed key of %s", id)
	return w.changing(id, func(p *modelProject) string {
		p.revokesSigned = true
		return "ok"
	}), g.revoke(id, "signed", true)
}

// compare checks what every gateway does with every key, after each has had time to follow.
func (w *world) compare() {
	w.note("compare")
	settle()
	for _, g := range w.gateways {
		if known, isCutOff := w.cutOff[g]; isCutOff {
			w.compareOne(g, known, "503")
		} else {
			w.compareOne(g, w.model, "401")
		}
	}
}

// compareOne checks one gateway. unknown is what it should do with a key that the model lacks.
func (w *world) compareOne(g *gateway, m model, unknown string) {
	at := fmt.Sprint(" at gateway ", slices.Index(w.gateways, g))
	for _, secret := range w.secrets {
		want := unknown
		if key, known := m.keys[secret]; known {
			want = m.admits(key.project, key.revoked)
		}
		w.want("an issued key"+at, g.admits(secret), want)
	}

	for n := range byte(4) {
		id := uuid.UUID{0xa0, n}
		w.want("the signed key of "+id.String()+at, g.admitsSigned(id, "signed"), m.admits(id, m.projects[id].revokesSigned))
		w.want("the name of "+id.String()+at, g.Policy().Project(id).Name, m.projects[id].name)
		w.want("whether the list has "+id.String()+at, fmt.Sprint(slices.Contains(g.Policy().IDs(), id)), fmt.Sprint(m.has(id)))
	}
}
