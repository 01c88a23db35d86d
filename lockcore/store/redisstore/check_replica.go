package redisstore

import (
	"errors"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

// A writable replica accepts lock commands, but its primary never sees them, so both can grant the same lock. Two checks
// detect such a replica. The one in epoch.lua runs several times per second, but only if recovery is on and scripts can
// call INFO. checkRole needs neither, but runs only once per probe.

// writableReplicaReply is the error that epoch.lua returns on a writable replica.
const writableReplicaReply = "READONLY This server is a writable replica"

// Advice for error messages.
const (
	usePrimary          = "unless a failover is in progress, connect to the primary instead"
	usePrimaryOrPromote = "stop the holders of any locks granted here, then connect to the primary, " +
		"or promote this replica if neither a gateway nor Sentinel uses the primary"
)

// Advice for notices, which would otherwise say to bring the store back online.
const (
	caveats = " With Sentinel, don't change the address or promote a replica, but check which primary each sentinel reports. " +
		"Avoid restarting the gateway if Redis may have lost leases."
	readOnlyAdvice = "Unless a failover is in progress, connect to the primary." + caveats
	writableAdvice = "Connect to the primary, or promote the replica once no gateway uses the primary. " +
		"If the replica has granted locks, stop their holders first." + caveats
)

var errWritableReplica = errors.New("this Redis is a writable replica, so a lock could end up with two owners: " + usePrimaryOrPromote)

// checkRole returns an error if locks would be granted on a writable replica. A read-only replica fails the probe's
// write instead, and a cluster's replicas redirect all writes.
func (s *redisStore) checkRole(found redisinfo.Reply) error {
	replication := found["Replication"]
	isWritableReplica := replication["role"] == "slave" && replication["slave_read_only"] == "0"
	if !isWritableReplica || s.rateLimits != nil || s.cluster != nil {
		return nil
	}

	s.leaveWritableReplica()
	return withReplicaAdvice(errWritableReplica)
}

// leaveWritableReplica drops every connection before its next use. go-redis drops a connection only when a command fails
// on it, so the others would keep sending lock commands to the replica even after the address moved to the new primary.
func (s *redisStore) leaveWritableReplica() { s.timeouts.Add(1) }

// withReplicaAdvice attaches the advice for notices if err means that the server is a replica.
func withReplicaAdvice(err error) error {
	switch {
	case errors.Is(err, errWritableReplica), redis.HasErrorPrefix(err, writableReplicaReply):
		return health.WithAdvice(err, writableAdvice)
	case redis.IsReadOnlyError(err), redis.IsMasterDownError(err):
		return health.WithAdvice(err, readOnlyAdvice)
	}
	return err
}
