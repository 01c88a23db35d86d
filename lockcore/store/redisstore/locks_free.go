package redisstore

import (
	"context"
	_ "embed"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

//go:embed lua/free.lua
var freeScript string

// FreeAll implements store.Freer.
func (s *redisStore) FreeAll(ctx context.Context, project uuid.UUID) (freed int64, err error) {
	// Refuse to free locks during a recovery, because some leases may not have been restored yet. To find out whether a
	// recovery is in progress, send a read that doesn't count against the quota.
	_, err = s.Decide(ctx, ratelimit.Peek(project, ratelimit.Locks), lockcore.Command{Op: lockcore.Read})
	if errors.Is(err, store.ErrRecovering) {
		return 0, fmt.Errorf("%w: try again in a few seconds", err)
	}

	server, err := s.serverOf(ctx, project)
	if err != nil {
		return 0, err
	}
	if err := s.indexFormat1(ctx, server); err != nil {
		return 0, err
	}

	// Each run of free.lua frees up to 1,000 locks. It returns the number of locks left to process and the number of
	// held locks that it freed. The slice k contains the three keys for write.lua, followed by the project's lease key
	// prefix.
	k := writeKeys(project, "")
	for left := int64(1); left > 0; {
		reply, err := s.client.Eval(ctx, s.script.Load().compose(freeScript), k[:3], k[3], s.database).Int64Slice()
		if err != nil {
			return freed, err
		}
		left = reply[0]
		freed += reply[1]
	}
	return freed, nil
}
