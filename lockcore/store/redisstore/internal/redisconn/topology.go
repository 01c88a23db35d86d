package redisconn

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

var errShardsUnused = errors.New("the gateway reads a cluster's topology with CLUSTER SLOTS")

// clusterSlotsHook is a hook that fails CLUSTER SHARDS so that go-redis falls back to CLUSTER SLOTS for the cluster
// topology.
//
// The store isolates shards by looking up which primary owns a slot, and the lookup must work even if that primary is
// down. With CLUSTER SHARDS, go-redis returns an error in that case, and it keeps listing a primary that a failover has
// replaced. In addition, the documented ACL allows only CLUSTER SLOTS.
type clusterSlotsHook struct{}

func (clusterSlotsHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		if _, isShards := command.(*redis.ClusterShardsCmd); !isShards {
			return next(ctx, command)
		}

		// Try CLUSTER SLOTS here and return its error, if any. When both commands fail, go-redis reports only the
		// CLUSTER SHARDS error, so errShardsUnused would hide the real cause.
		if err := next(ctx, redis.NewClusterSlotsCmd(ctx, "cluster", "slots")); err != nil {
			return err
		}
		return errShardsUnused
	}
}

func (clusterSlotsHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (clusterSlotsHook) DialHook(next redis.DialHook) redis.DialHook { return next }
