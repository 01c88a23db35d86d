package redisstore

import (
	"time"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

var _ interface {
	backend.Refuser
	health.Reporter
	health.Warner
} = (*redisStore)(nil)

// refusalWindow is how long a refused acquire counts as a problem.
const refusalWindow = time.Minute

// Warnings about setups that can give a lock two owners.
const (
	volatileWarning = "Redis has neither an append-only file nor replication, so a crash can give a lock two owners, and " +
		"acquires from other machines get 503 unless GATEWAY_REDIS_REQUIRE_PERSISTENCE is false: " + redisinfo.EnableAppendOnly
	onlyCopyWarning = "Redis has no append-only file and no replica, so a crash can give a lock two owners: bring a replica back, or " +
		redisinfo.EnableAppendOnly
	oneReplicaWarning = "Redis has only one working replica, so a network partition can give a lock two owners: " +
		"a second replica prevents that" + acceptUnconfirmed
	laggingWarning = "Redis's replicas are far behind, so locks are granted without confirmation and a failover can give a lock " +
		"two owners: avoid failovers until they catch up, and look for heavy writes, a slow network or overloaded replicas"
	forbiddenWaitWarning = "Redis forbids WAIT, so no replica confirms locks and a network partition can give a lock two owners: " +
		"let the gateway's user run WAIT" + acceptUnconfirmed

	acceptUnconfirmed = ". To accept the risk instead, set GATEWAY_REDIS_MIN_REPLICAS=0"
)

// Problems implements health.Reporter. It reports each primary that is refusing acquires.
func (s *redisStore) Problems() (all []health.Problem) {
	for p := range s.all() {
		if p.persistence.isRefusing() {
			all = append(all, health.RedisVolatile.About(p.addr, ""))
		}
	}
	return all
}

// RefusesAcquires implements backend.Refuser. In a cluster, one such primary is enough.
func (s *redisStore) RefusesAcquires(remote bool) bool {
	for p := range s.all() {
		if remote && p.persistence.isVolatile.Load() {
			return true
		}
	}
	return false
}

// Warnings implements health.Warner.
func (s *redisStore) Warnings() (all []string) {
	for p := range s.all() {
		for _, warning := range []string{p.persistence.warning(), s.replicationAt(p.addr).warning()} {
			if warning == "" {
				continue
			}
			if p.addr != "" {
				warning = "at " + p.addr + ", " + warning
			}
			all = append(all, warning)
		}
	}
	return all
}

func (p *persistence) isRefusing() bool {
	return p.isVolatile.Load() && p.refused.IsWithin(refusalWindow)
}

func (p *persistence) warning() string {
	switch {
	case p.isRefusing(): // already reported as a problem
		return ""
	case p.isVolatile.Load():
		return volatileWarning
	case p.isOnlyCopy.Load():
		return onlyCopyWarning
	}
	return ""
}

func (r *replication) warning() string {
	switch state := r.state(); {
	case state == oneReplica:
		return oneReplicaWarning
	case state.waits() && r.forbidsWait.Load():
		return forbiddenWaitWarning
	case r.isLagging():
		return laggingWarning
	}
	return ""
}
