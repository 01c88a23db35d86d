package redisstore

import (
	"context"
	_ "embed"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/wait"
)

//go:embed lua/replicas.lua
var replicasSource string

var replicasScript = clockScript + replicasSource

// replicaState says whether a primary's lock operations wait for a replica when Config.MinReplicas is unset.
//
// Waiting keeps a primary that was cut off from granting locks that its successor grants too. But no holder may lose
// its lock because one replica fails, so a primary waits only if it has a spare:
//
//	State       Replicas                                                                 Lock operations
//	none, one   fewer than two, only one responds, or they closed their connections      go on unconfirmed
//	confirming  two have reported recently, and one responds                             wait for one
//	lagging     like confirming, but their reports keep showing that all are behind      go on unconfirmed
//	silent      they were confirming or lagging, all fell silent, and none has returned  wait, and so fail
//
// Replicas that fall silent together may be on the other side of a partition, where one gets promoted. Nothing short of
// a replica's return disproves that, so the silent state has no time limit and doesn't exempt renewals. It outlasts the
// replicas' connections, which Redis drops after a minute. If they disappear while no gateway is watching, they may
// have been dropped too, so that also counts as silence.
//
// Lagging replicas confirm nothing in time, so waiting would cost every holder its lock. Their reports prove that they
// still follow this primary, so none of them has been promoted. replication_slow.go covers a lag too small for this state.
//
// replicas.lua applies the rule and records the state on the primary, where a restarted gateway finds it.
type replicaState string

const (
	noReplica  replicaState = "none"
	oneReplica replicaState = "one"
	confirming replicaState = "confirming"
	lagging    replicaState = "lagging"
	silent     replicaState = "silent"
)

func (s replicaState) waits() bool { return s == confirming || s == silent }

// hasSpare reports whether the primary has enough replicas for confirmation, whether or not they're working.
func (s replicaState) hasSpare() bool { return s.waits() || s == lagging }

const (
	// avoidSlotFor is how long a primary's record stays in its second hash slot after a redirect from the first.
	avoidSlotFor = time.Minute

	// watchedFor is how long after a check the gateway counts as watching the primary. It spans two probes, and is below
	// UNWATCHED in replicas.lua.
	watchedFor = 25 * time.Second

	// lagKnownFor is how long after a check the gateway assumes that the replicas are still lagging.
	lagKnownFor = time.Second
)

// replication is what the gateway knows about one primary's replicas. It's updated by a replicaCheck, which travels
// with lock operations, so it costs no round trip. The probes keep it current while there are no lock requests.
type replication struct {
	latest      atomic.Value  // the replicaState from the last successful check
	id          atomic.Value  // the replication ID from that check, as a string
	checked     wait.LastTime // time of the last successful check
	redirected  wait.LastTime // time of the last check that Redis redirected to another node
	forbidsWait atomic.Bool   // true if Redis refused the last WAIT command
	missedWait  atomic.Bool   // true if the last WAIT command ended without a confirmation
	misses      missStreak    // see noteWait
	loggedLag   wait.LastTime // when laggingWarning was last logged
}

// replicationAt returns what is known about the primary at addr, which is empty outside a cluster.
func (s *redisStore) replicationAt(addr string) *replication {
	found, ok := s.replications.Load(addr)
	if !ok {
		found, _ = s.replications.LoadOrStore(addr, &replication{})
	}
	return found.(*replication) //nolint:errcheck,forcetypeassert // the map has no other values
}

// state returns the latest state, or "" before the first check.
func (r *replication) state() replicaState {
	state, _ := r.latest.Load().(replicaState)
	return state
}

// watchedID returns the replication ID from the last successful check, or "" if that check wasn't recent.
func (r *replication) watchedID() string {
	if !r.checked.IsWithin(watchedFor) {
		return ""
	}
	id, _ := r.id.Load().(string)
	return id
}

// isTooFarBehind reports whether the replicas are lagging by more than this gateway waits. With a long timeout, lagging
// replicas may still confirm in time.
func (r *replication) isTooFarBehind() bool { return r.state() == lagging && r.missedWait.Load() }

// excusesLag reports whether lock operations proceed unconfirmed because the replicas are behind.
func (r *replication) excusesLag() bool { return r.isTooFarBehind() || r.misses.isLong() }

// shouldWait reports whether the next pipeline should wait for a replica. An idle gateway waits even if the replicas
// were lagging, because they may have caught up and been cut off since. If they still lag, the check excuses them.
func (r *replication) shouldWait() bool {
	if r.isTooFarBehind() {
		return !r.checked.IsWithin(lagKnownFor)
	}
	return r.state().hasSpare()
}

// isCheckDue reports whether the next pipeline should carry a check. In the silent state every one does, so that its
// errors can include the remedy and so that the remedy works immediately. So does every pipeline that waits for replicas
// that are behind, because only a check can excuse them.
func (r *replication) isCheckDue() bool {
	state := r.state()
	areBehind := state == lagging || r.missedWait.Load()
	return !r.checked.IsWithin(checkInterval) || state == silent || (areBehind && r.shouldWait())
}

// replicasNeeded returns how many replicas have to confirm the next lock operation on a primary.
func (s *redisStore) replicasNeeded(r *replication) int {
	if r.shouldWait() {
		return 1
	}
	return max(0, s.config.MinReplicas)
}

// replicaCheck is a run of replicas.lua.
type replicaCheck struct {
	*redis.Cmd
	key string
}

// newReplicaCheck returns a check for the primary at addr, or nil if that node owns no hash slot.
func (s *redisStore) newReplicaCheck(ctx context.Context, addr string) *replicaCheck {
	known := s.replicationAt(addr)

	// In a cluster, the record is in the primary's first hash slot, unless that slot is migrating.
	var key string
	skipsFirst := known.redirected.IsWithin(avoidSlotFor)
	for project := range s.probesAt(ctx, addr) {
		isFirst := key == ""
		key = replicasKey(project)
		if !isFirst || !skipsFirst {
			break
		}
	}
	if key == "" {
		return nil
	}

	// Send the source, because a reply of NOSCRIPT would leave the state unknown.
	return &replicaCheck{redis.NewCmd(ctx, "eval", replicasScript, 1, key, known.watchedID()), key}
}

// state returns the check's result, or "" if it failed or c is nil.
func (c *replicaCheck) state() replicaState {
	if c == nil {
		return ""
	}
	state, _ := c.result()
	return state
}

// result returns the state and the primary's replication ID. Both are empty if the check failed.
func (c *replicaCheck) result() (state replicaState, id string) {
	reply, _ := c.Text()
	name, id, _ := strings.Cut(reply, " ")
	return replicaState(name), id
}

// update stores what a pipeline revealed. A failed check leaves the state as it was.
func (r *replication) update(c *confirmation) {
	if c.wait != nil {
		if err := c.wait.Err(); err == nil || isForbidden(err) {
			r.forbidsWait.Store(err != nil)
			r.missedWait.Store(err == nil && c.wait.Val() == 0)
		}
	}
	if c.replicas == nil {
		return
	}

	if state, id := c.replicas.result(); state != "" {
		r.latest.Store(state)
		r.id.Store(id)
		r.checked.Note()
	}
	if redis.HasErrorPrefix(c.replicas.Err(), "ASK") {
		r.redirected.Note()
	}
}

// noteConfirmation stores what a pipeline revealed about the primary at addr. A lag may be over before anyone sees its
// warning in the status, so it's logged too.
func (s *redisStore) noteConfirmation(addr string, c *confirmation) {
	known := s.replicationAt(addr)
	known.update(c)
	known.noteWait(c, time.Now())
	if !known.excusesLag() || !known.loggedLag.OncePer(time.Minute) {
		return
	}

	log := s.log
	if addr != "" {
		log = log.With("primary", addr)
	}
	log.Warn(laggingWarning)
}
