package redisconn

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

var errShardsUnused = errors.New("the gateway reads a cluster's topology with CLUSTER SLOTS")

// slotsOnly is a hook that makes go-redis read a cluster's topology with CLUSTER SLOTS, by failing its CLUSTER SHARDS.
//
// The store keeps shards apart by asking which primary has a slot, and has to get an answer for a dead one too. With
// CLUSTER SHARDS, go-redis returns an error instead. It also goes on listing a primary that a failover has replaced.
// And the manual gives the gateway's user only the permission for CLUSTER SLOTS.
type slotsOnly struct{}

func (slotsOnly) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		if _, isShards := command.(*redis.ClusterShardsCmd); !isShards {
			return next(ctx, command)
		}

		// If both commands fail, go-redis reports only this one's error. So it has to be the real one.
		if err := next(ctx, redis.NewClusterSlotsCmd(ctx, "cluster", "slots")); err != nil {
			return err
		}
		return errShardsUnused
	}
}

func (slotsOnly) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (slotsOnly) DialHook(next redis.DialHook) redis.DialHook { return next }
