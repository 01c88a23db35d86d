package ledger

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
)

// TestModel_GatewaysThatSeeDifferentEpochs runs three gateways against a primary that restarts and loses data. Replies
// arrive late, leases are shortened, gateways miss epochs, and the primary forgets some earlier epochs. After each
// recovery, every acknowledged lease must exist, and no lease may exist whose release was acknowledged.
func TestModel_GatewaysThatSeeDifferentEpochs(t *testing.T) {
	for seed := range uint64(500) {
		w := &simulation{t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 0)), now: second, ending: map[int64]bool{}, released: map[int64]bool{}}
		w.data = data{records: map[string]Version{}, epoch: Epoch{ID: 1}}
		for range 3 {
			w.gateways = append(w.gateways, &gateway{Ledger: newLedger(100), epoch: 1})
		}
		for range 200 {
			w.step()
		}
	}
}

// data is the state stored on the primary.
type data struct {
	records map[string]Version
	epoch   Epoch
	checked int64
}

type gateway struct {
	*Ledger
	epoch   int64
	replies []reply // replies still in flight
}

type reply struct {
	Origin
	Change
}

type simulation struct {
	t      *testing.T
	seed   uint64
	random *rand.Rand
	now    int64

	data
	past     []data // earlier states that a restart can roll back to
	gateways []*gateway

	// What clients know. Fencing tokens are unique.
	leases           []reply
	ending, released map[int64]bool // by fencing token: a release was sent (ending) or acknowledged (released)
	shortenings      []reply        // every renewal sent that shortened a lease
}

func (w *simulation) step() {
	w.now += 1 + w.random.Int64N(second/2)
	g := w.gateways[w.random.IntN(len(w.gateways))]
	switch n := w.random.IntN(20); {
	case n < 9:
		w.decide(g)
	case n < 16:
		w.deliver(g)
	case n < 19:
		w.check(g)
	default:
		w.recover()
	}
}

func (w *simulation) save() {
	before := w.data
	before.records = maps.Clone(w.records)
	w.past = append(w.past, before)
}

func (w *simulation) isHeld(v Version) bool { return !v.IsRelease() && !hasEnded(v.Expires, w.now) }

// decide acquires a free lock, or extends, shortens or releases a lease.
func (w *simulation) decide(g *gateway) {
	w.save()
	key := []string{"a", "b", "c", "d"}[w.random.IntN(4)]
	v := w.records[key]
	switch {
	case !w.isHeld(v):
		v = Version{Owner: uuid.UUID{1}, Fence: w.now, Expires: w.now/1000 + []int64{5000, 600_000}[w.random.IntN(2)]}
		w.records[key] = v
	case w.random.IntN(3) == 0 && v.Expires > w.now/1000+shortTTL:
		v = w.shorten(key, v)
	case w.random.IntN(2) == 0:
		v.Expires += 1000
		w.records[key] = v
	default:
		v = Version{Fence: v.Fence, Expires: v.Expires}
		w.ending[v.Fence] = true
		delete(w.records, key)
	}
	g.replies = append(g.replies, reply{Origin{g.Generation(), w.epoch.ID, w.now}, Change{backend.LockID{Key: key}, v}})
}

const shortTTL = 3000 // in milliseconds

// shorten renews a lease with a shorter TTL, and tells all gateways, as commit.lua does.
func (w *simulation) shorten(key string, v Version) Version {
	for _, g := range w.gateways {
		g.NoteRemoteRelease(Change{backend.LockID{Key: key}, Version{Fence: 1, Expires: v.Expires}})
	}

	v.Expires = w.now/1000 + shortTTL
	w.records[key] = v
	w.shortenings = append(w.shortenings, reply{Origin{At: w.now}, Change{Version: v}})
	return v
}

// guaranteed returns the lease that a client can rely on. A later request may have shortened it, even if that request's
// reply never arrived.
func (w *simulation) guaranteed(r reply) Change {
	for _, later := range w.shortenings {
		if later.Fence == r.Fence && later.At > r.At {
			r.Expires = min(r.Expires, later.Expires)
		}
	}
	return r.Change
}

func (w *simulation) deliver(g *gateway) {
	if len(g.replies) == 0 {
		return
	}
	i := w.random.IntN(len(g.replies))
	r := g.replies[i]
	g.replies = slices.Delete(g.replies, i, i+1)
	switch {
	case !g.Acknowledge(r.Origin, r.Change):
	case r.IsRelease():
		w.released[r.Fence] = true
	default:
		w.leases = append(w.leases, r)
	}
}

// check simulates one check by a gateway's watcher.
func (w *simulation) check(g *gateway) {
	w.save()
	w.checked = w.now
	if g.epoch != w.epoch.ID {
		g.epoch = w.epoch.ID
		g.Review("", w.epoch, w.now)
	}
	w.now++
	if w.random.IntN(2) == 0 {
		w.save() // a restart may keep the check but lose the restore that follows
	}
	due := g.Due("", w.now)
	for _, d := range due {
		w.records[d.Lock.Key] = merge(w.records[d.Lock.Key], d.Version)
	}
	g.Restored(due, w.epoch.ID, w.now)
	g.Sweep(w.now)
}

// merge mirrors merge.lua.
func merge(found, v Version) Version {
	extends := !found.IsRelease() && (v.IsRelease() || v.Expires > found.Expires)
	if v.Fence > found.Fence || v.Fence == found.Fence && extends {
		return v
	}
	return found
}

// recover restarts the primary one to three times. Each gateway may miss any of the new epochs except the last.
func (w *simulation) recover() {
	for range 1 + w.random.IntN(3) {
		w.restart()
		for _, g := range w.gateways {
			if w.random.IntN(2) == 0 {
				w.deliver(g)
			}
			if w.random.IntN(2) == 0 {
				w.check(g)
			}
		}
	}
	for _, i := range w.random.Perm(len(w.gateways)) {
		w.check(w.gateways[i])
	}
	w.checkInvariants()
	w.save()
	maps.DeleteFunc(w.records, func(_ string, v Version) bool { return v.IsRelease() }) // release records expire
}

func (w *simulation) restart() {
	switch n := w.random.IntN(5); {
	case n == 0:
		w.data = data{records: map[string]Version{}}
		w.past = nil
	case n < 3 && len(w.past) > 0:
		kept := max(0, len(w.past)-1-w.random.IntN(20))
		w.data = w.past[kept]
		w.past = w.past[:kept]
	}
	intact := map[int64]int64{}
	if w.random.IntN(3) > 0 { // otherwise, the lineage is missing
		maps.Copy(intact, w.epoch.Intact)
	}
	if w.epoch.ID != 0 {
		intact[w.epoch.ID] = w.checked
	}
	w.now++
	w.epoch = Epoch{w.now, intact}
	w.checked = w.now
}

func (w *simulation) checkInvariants() {
	for _, r := range w.leases {
		l := w.guaranteed(r)
		found := w.records[l.Lock.Key]
		isThere := found.Fence == l.Fence && !found.IsRelease() && found.Expires >= l.Expires
		if w.isHeld(l.Version) && !w.ending[l.Fence] && !isThere {
			w.t.Fatalf("seed %d: the lease %+v was lost; the record is %+v", w.seed, l, found)
		}
	}
	for key, v := range w.records {
		if w.isHeld(v) && w.released[v.Fence] {
			w.t.Fatalf("seed %d: %s is held by the released lease %+v", w.seed, key, v)
		}
	}
}
