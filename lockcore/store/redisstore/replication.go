package redisstore

import (
	"context"
	_ "embed"
	"slices"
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
//	State       Replicas                                                             Lock operations
//	none, one   fewer than two, only one responds, or they closed their connections  go on unconfirmed
//	confirming  two have reported recently, and one responds                         wait for one, unless they lag
//	silent      they were confirming, all fell silent, and none has returned         wait, and so fail
//
// Replicas that fall silent together may be on the other side of a partition, where one gets promoted. Nothing short of
// a replica's return disproves that, so the silent state has no time limit and doesn't exempt renewals. It outlasts the
// replicas' connections, which Redis drops after a minute. If they disappear while no gateway is watching, they may
// have been dropped too, so that also counts as silence.
//
// replicas.lua applies the rule and records the state on the primary, where a restarted gateway finds it.
// replication_lag.go decides whether confirming replicas lag.
type replicaState string

const (
	noReplica  replicaState = "none"
	oneReplica replicaState = "one"
	confirming replicaState = "confirming"
	silent     replicaState = "silent"
)

func (s replicaState) waits() bool { return s == confirming || s == silent }

const (
	// avoidSlotFor is how long a primary's record stays in its second hash slot after a redirect from the first.
	avoidSlotFor = time.Minute

	// watchedFor is how long after a check the gateway counts as watching the primary. It spans two health probes, and
	// is below UNWATCHED in replicas.lua.
	watchedFor = 25 * time.Second
)

// replication is what the gateway knows about one primary's replicas. It's updated by a replicaCheck, which travels
// with lock operations, so it costs no round trip. The health probes keep it current while there are no lock requests.
type replication struct {
	latest      atomic.Value  // the replicaState from the last successful check
	id          atomic.Value  // the replication ID from that check, as a string
	checked     wait.LastTime // time of the last successful check
	redirected  wait.LastTime // time of the last check that Redis redirected to another node
	forbidsWait atomic.Bool   // true if Redis refused the last WAIT command
	isProbing   atomic.Bool   // true while the lag probes are running
	misses      missStreak    // recent results of the lag probes
	excused     wait.LastTime // time of the last pipeline that a lag excused
	loggedLag   wait.LastTime // time of the last laggingWarning in the log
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

func (r *replication) isLagging() bool { return r.misses.latestLag().isFresh() }

// isCheckDue reports whether the next pipeline should carry a check. In the silent state every one does, so that its
// errors can include the remedy and so that the remedy works immediately. So does every pipeline while replicas are
// missing their confirmations, because they may be about to leave or fall silent.
func (r *replication) isCheckDue() bool {
	return !r.checked.IsWithin(checkInterval) || r.state() == silent || r.isProbing.Load()
}

// replicasNeeded returns how many replicas have to confirm the next lock operation on a primary, unless they lag.
func (s *redisStore) replicasNeeded(r *replication) int {
	if r.state().waits() {
		return 1
	}
	return max(0, s.config.MinReplicas)
}

// replicaCheck is a run of replicas.lua.
type replicaCheck struct {
	*redis.Cmd
	key    string
	server *redis.Client // the primary
}

// newReplicaCheck returns a check for the primary at addr, or nil if that node owns no hash slot.
func (s *redisStore) newReplicaCheck(ctx context.Context, addr string) *replicaCheck {
	known := s.replicationAt(addr)

	// In a cluster, the record is in the primary's first hash slot, unless that slot is migrating.
	var check replicaCheck
	skipsFirst := known.redirected.IsWithin(avoidSlotFor)
	for project, server := range s.probesAt(ctx, addr) {
		isFirst := check.key == ""
		check = replicaCheck{key: replicasKey(project), server: server}
		if !isFirst || !skipsFirst {
			break
		}
	}
	if check.key == "" {
		return nil
	}

	// Send the source, because a reply of NOSCRIPT would leave the state unknown.
	check.Cmd = redis.NewCmd(ctx, "eval", replicasScript, 1, check.key, known.watchedID())
	return &check
}

// withWrite returns a copy of the check that always rewrites the record of confirming replicas.
func (c *replicaCheck) withWrite(ctx context.Context) *replicaCheck {
	args := append(slices.Clone(c.Args()), "write")
	return &replicaCheck{Cmd: redis.NewCmd(ctx, args...), key: c.key, server: c.server}
}

// state returns the check's result, or "" if it failed or c is nil.
func (c *replicaCheck) state() replicaState {
	state, _ := c.result()
	return state
}

// result returns the state and the primary's replication ID. Both are empty if the check failed or c is nil.
func (c *replicaCheck) result() (state replicaState, id string) {
	if c == nil {
		return "", ""
	}

	reply, _ := c.Text()
	name, id, _ := strings.Cut(reply, " ")
	return replicaState(name), id
}

// update stores what a pipeline revealed. A failed check leaves the state as it was.
func (r *replication) update(c *confirmation) {
	if c.wait != nil {
		if err := c.wait.Err(); err == nil || isForbidden(err) {
			r.forbidsWait.Store(err != nil)
		}
	}
	if c.isExcused && (c.wait == nil || c.isMissed()) { // a wait that ended early rules out no stall
		r.excused.Note()
	}
	if c.replicas == nil {
		return
	}

	if state, id := c.replicas.result(); state != "" {
		r.misses.noteCheck(state, id)
		r.latest.Store(state)
		r.id.Store(id)
		r.checked.Note()
	}
	if redis.HasErrorPrefix(c.replicas.Err(), "ASK") {
		r.redirected.Note()
	}
}

// noteConfirmation stores what a pipeline revealed about the primary at addr. If responding replicas didn't confirm it,
// noteConfirmation starts the lag probes on all gateways.
func (s *redisStore) noteConfirmation(addr string, c *confirmation) {
	known := s.replicationAt(addr)
	known.update(c)

	if known.state() != confirming {
		return
	}

	s.releases.follow(s.client) // to learn of other gateways' misses
	if c.isMissed() && s.startLagProbes(addr) {
		go s.announceMiss(addr)
	}
}
