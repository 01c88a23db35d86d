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

// model is the registry's expected state. It knows nothing about the change log or about gateways.
type model struct {
	projects map[uuid.UUID]modelProject
	keys     map[string]modelKey // indexed by secret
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

// simulation runs random operations on three gateways and compares the results with a model.
type simulation struct {
	t        *testing.T
	random   *rand.Rand
	db       *table
	gateways []*gateway
	model    model
	secrets  []string // every key that Issue has returned so far
	steps    []string

	cutOff      map[*gateway]model // last state seen by each gateway that lost the database
	dump        []changes.Change
	modelAtDump model
}

func TestRegistry_ThreeGatewaysAgreeWithAModel(t *testing.T) {
	for seed := range uint64(30) {
		inBubble(t, func(t *testing.T, db *table) {
			s := &simulation{
				t: t, random: rand.New(rand.NewPCG(seed, 0)), db: db, steps: []string{fmt.Sprint("seed ", seed)},
				model: model{map[uuid.UUID]modelProject{}, map[string]modelKey{}}, cutOff: map[*gateway]model{},
			}
			for range 3 {
				s.gateways = append(s.gateways, start(t, db, plans))
			}

			for range 150 {
				s.step()
			}
			s.compare()
		})
	}
}

func pick[T any](s *simulation, choices ...T) T { return choices[s.random.IntN(len(choices))] }

func (s *simulation) note(format string, args ...any) {
	s.steps = append(s.steps, fmt.Sprintf(format, args...))
}

func (s *simulation) want(what, got, want string) {
	s.t.Helper()
	if got != want {
		s.t.Fatalf("%s: got %s, want %s, after these steps:\n%s", what, got, want, strings.Join(s.steps, "\n"))
	}
}

func (s *simulation) step() {
	i := s.random.IntN(len(s.gateways))
	g := s.gateways[i]

	switch n := s.random.IntN(100); {
	case n < 3 && !g.link.down.Load():
		s.note("gateway %d loses the database", i)
		settle()
		s.cutOff[g] = s.model.clone()
		g.link.down.Store(true)
	case n < 15:
		s.note("gateway %d can reach the database", i)
		delete(s.cutOff, g)
		g.link.down.Store(false)
	case n < 19:
		s.note("dump")
		s.dump = s.db.dump()
		s.modelAtDump = s.model.clone()
	case n < 23 && len(s.dump) > 0:
		s.restore()
	case n < 26 && !g.link.down.Load():
		s.note("gateway %d restarts", i)
		_ = g.Close()
		s.gateways[i] = start(s.t, s.db, plans)
	case n < 34:
		s.compare()
	default:
		// Sometimes another gateway writes between this one's check and its append.
		if other := s.gateways[(i+1)%len(s.gateways)]; n < 50 {
			g.link.beforeAppend = func(context.Context) { s.call(other, false) }
		}
		s.call(g, n >= 90)
		g.link.beforeAppend = nil
	}
}

// restore restores the last dump. Half the time it empties the table first, which must not affect known keys.
func (s *simulation) restore() {
	s.note("restore")
	if pick(s, true, false) {
		settle()
		s.db.restore(nil)
		settle()
		for _, g := range s.gateways {
			if _, isCutOff := s.cutOff[g]; !isCutOff {
				s.compareOne(g, s.model, "503")
			}
		}
	}

	s.db.restore(s.dump)
	s.model = s.modelAtDump.clone()
	if pick(s, true, false) { // if skipped, new changes may reuse the lost ones' numbers before any gateway notices
		s.compare()
	}
}

// call makes a random call and compares its result with the model's.
func (s *simulation) call(g *gateway, losesReply bool) {
	id := uuid.UUID{0xa0, pick[byte](s, 0, 1, 2, 3)}
	call := pick(s, s.create, s.create, s.restoreProject, s.rename, s.suspend, s.remove, s.issue, s.issue, s.revoke, s.revokeSigned)

	g.link.losesReply.Store(losesReply)
	defer g.link.losesReply.Store(false)
	apply, err := call(g, id)
	s.note("  at gateway %d: %s", slices.Index(s.gateways, g), outcome(err))

	if g.link.down.Load() {
		s.want("a call without the database", outcome(err), "not applied")
		return
	}

	want := apply()
	if want == "ok" && losesReply {
		want = "unknown"
	}
	s.want("the last call", outcome(err), want)
}

// Each method below makes one call and returns a function that applies it to the model and returns the expected outcome.

func (s *simulation) create(g *gateway, id uuid.UUID) (func() string, error) {
	name := pick(s, "a", "A", "b", "c", "d", "e")
	s.note("create %s as %s", id, name)
	return func() string {
		if s.model.projects[id].removed {
			return "conflict"
		}
		return s.model.register(id, name)
	}, g.create(id, fmt.Sprintf(`{"name": %q}`, name))
}

func (s *simulation) restoreProject(g *gateway, id uuid.UUID) (func() string, error) {
	name := pick(s, "a", "A", "b", "c", "d", "e")
	s.note("restore %s as %s", id, name)
	_, err := g.Restore(s.t.Context(), author, id, fmt.Appendf(nil, `{"name": %q}`, name))
	return func() string {
		if _, known := s.model.projects[id]; !known {
			return "not found"
		}
		return s.model.register(id, name)
	}, err
}

func (m model) register(id uuid.UUID, name string) (outcome string) {
	switch {
	case m.has(id) && m.projects[id].name == name && !m.projects[id].suspended:
		return "ok"
	case m.has(id) || m.isTaken(name, id):
		return "conflict"
	}
	m.projects[id] = modelProject{name: name, revokesSigned: m.projects[id].revokesSigned}
	return "ok"
}

// updateModel returns the model function for a call that requires a registered project.
func (s *simulation) updateModel(id uuid.UUID, change func(*modelProject) string) func() string {
	return func() string {
		if !s.model.has(id) {
			return "not found"
		}
		p := s.model.projects[id]
		result := change(&p)
		s.model.projects[id] = p
		return result
	}
}

func (s *simulation) rename(g *gateway, id uuid.UUID) (func() string, error) {
	name := pick(s, "a", "B", "c")
	s.note("rename %s to %s", id, name)
	return s.updateModel(id, func(p *modelProject) string {
		if s.model.isTaken(name, id) {
			return "conflict"
		}
		p.name = name
		return "ok"
	}), g.patch(id, fmt.Sprintf(`{"name": %q}`, name))
}

func (s *simulation) suspend(g *gateway, id uuid.UUID) (func() string, error) {
	value := pick(s, `"fully"`, `"partly"`, "false", "null")
	s.note("suspend %s: %s", id, value)
	return s.updateModel(id, func(p *modelProject) string {
		p.suspended = strings.HasSuffix(value, `ly"`)
		return "ok"
	}), g.patch(id, `{"suspended": `+value+`}`)
}

func (s *simulation) remove(g *gateway, id uuid.UUID) (func() string, error) {
	s.note("remove %s", id)
	return func() string {
		p, known := s.model.projects[id]
		if !known {
			return "not found"
		}

		p.removed = true
		s.model.projects[id] = p
		for secret, key := range s.model.keys {
			key.revoked = key.revoked || key.project == id
			s.model.keys[secret] = key
		}
		return "ok"
	}, g.remove(id)
}

func (s *simulation) issue(g *gateway, id uuid.UUID) (func() string, error) {
	s.note("issue a key of %s", id)
	key, secret, err := g.Issue(s.t.Context(), author, id, nil)
	return s.updateModel(id, func(*modelProject) string {
		if secret == "" {
			return "ok"
		}
		s.model.keys[secret] = modelKey{project: id, id: key.ID}
		s.secrets = append(s.secrets, secret)

		if other := pick(s, s.gateways...); !other.link.down.Load() {
			s.want("a key right after it was issued", other.admits(secret), s.model.admits(id, false))
		}
		return "ok"
	}), err
}

func (s *simulation) revoke(g *gateway, id uuid.UUID) (func() string, error) {
	secret := pick(s, append([]string{"none"}, s.secrets...)...)
	key, known := s.model.keys[secret]
	if !known {
		key = modelKey{project: id, id: "unknown"}
	}

	s.note("revoke %s of %s", key.id, key.project)
	return s.updateModel(key.project, func(*modelProject) string {
		if !known {
			return "not found"
		}
		key.revoked = true
		s.model.keys[secret] = key
		return "ok"
	}), g.revoke(key.project, key.id, false)
}

func (s *simulation) revokeSigned(g *gateway, id uuid.UUID) (func() string, error) {
	s.note("revoke the signed key of %s", id)
	return s.updateModel(id, func(p *modelProject) string {
		p.revokesSigned = true
		return "ok"
	}), g.revoke(id, "signed", true)
}

// compare lets the gateways catch up, then checks every key at every gateway.
func (s *simulation) compare() {
	s.note("compare")
	settle()
	for _, g := range s.gateways {
		if known, isCutOff := s.cutOff[g]; isCutOff {
			s.compareOne(g, known, "503")
		} else {
			s.compareOne(g, s.model, "401")
		}
	}
}

// compareOne checks one gateway. unknown is the expected status for a key that isn't in the model.
func (s *simulation) compareOne(g *gateway, m model, unknown string) {
	at := fmt.Sprint(" at gateway ", slices.Index(s.gateways, g))
	for _, secret := range s.secrets {
		want := unknown
		if key, known := m.keys[secret]; known {
			want = m.admits(key.project, key.revoked)
		}
		s.want("an issued key"+at, g.admits(secret), want)
	}

	for n := range byte(4) {
		id := uuid.UUID{0xa0, n}
		s.want("the signed key of "+id.String()+at, g.admitsSigned(id, "signed"), m.admits(id, m.projects[id].revokesSigned))
		s.want("the name of "+id.String()+at, g.Policy().Project(id).Name, m.projects[id].name)
		s.want("whether the list has "+id.String()+at, fmt.Sprint(slices.Contains(g.Policy().IDs(), id)), fmt.Sprint(m.has(id)))
	}
}
