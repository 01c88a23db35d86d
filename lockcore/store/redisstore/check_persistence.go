package redisstore

import (
	"context"
	"strconv"
	"sync/atomic"

	"github.com/google/uuid"
	"golang.org/x/sync/singleflight"

	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

const errVolatile = store.Refusal("Locks are granted only to clients on the gateway's machine that connect to localhost, " +
	"because Redis has neither an append-only file nor replication. In Redis, " + redisinfo.EnableAppendOnly + ". " +
	"To accept that a crash can give a lock two owners, set GATEWAY_REDIS_REQUIRE_PERSISTENCE=false instead.")

// persistence is what the gateway knows about whether one primary's leases outlive its process.
type persistence struct {
	isVolatile atomic.Bool // see the function of the same name
	isOnlyCopy atomic.Bool // it has no append-only file, and no replica is connected
	refused    wait.LastTime
	checks     singleflight.Group
}

// lacksAppendOnly reports whether a server is known to have no append-only file. While Redis loads that file, it reports
// that it has none.
func lacksAppendOnly(found redisinfo.Reply) bool {
	return found["Persistence"]["aof_enabled"] == "0" && found["Persistence"]["loading"] != "1"
}

// isVolatile reports whether a server is known to have neither an append-only file nor replication. It looks at the
// backlog, because a newly promoted primary has no replicas yet. A backup tool keeps the backlog active for an hour too.
// It also looks at the replicas, because some managed services replicate without a backlog.
func isVolatile(found redisinfo.Reply) bool {
	replicas, _ := strconv.Atoi(found["Replication"]["connected_slaves"]) // 0 if the field is hidden
	return lacksAppendOnly(found) && replicas == 0 && found["Replication"]["repl_backlog_active"] == "0"
}

// notePersistence stores what a reply to INFO says about the primary's persistence.
func (p *primary) notePersistence(found redisinfo.Reply) {
	if p.store.config.NoPersistence {
		return
	}
	p.persistence.isVolatile.Store(isVolatile(found))
	p.persistence.isOnlyCopy.Store(lacksAppendOnly(found) && found["Replication"]["connected_slaves"] == "0")
}

// refuseIfVolatile returns errVolatile if the primary must not grant locks to other machines. It checks again before it
// refuses, so that the remedy works immediately. Concurrent calls share a check.
func (p *primary) refuseIfVolatile(ctx context.Context, project uuid.UUID) error {
	if !p.persistence.isVolatile.Load() {
		return nil
	}

	select {
	case <-p.persistence.checks.DoChan("", func() (any, error) { return nil, p.readPersistence(project) }):
	case <-ctx.Done():
	}
	if !p.persistence.isVolatile.Load() { // a failed check changes nothing
		return nil
	}

	p.persistence.refused.Note()
	return errVolatile
}

func (p *primary) readPersistence(project uuid.UUID) error {
	ctx, cancel := context.WithTimeout(context.Background(), p.store.timeout)
	defer cancel()

	server, err := p.store.serverOf(ctx, project)
	if err != nil {
		return err
	}
	found, err := server.InfoMap(ctx).Result()
	if err == nil {
		p.notePersistence(found)
	}
	return err
}
