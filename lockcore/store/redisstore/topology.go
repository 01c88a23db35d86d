package redisstore

import (
	"context"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"
)

// serverOf returns the client for a project's primary. After the first success, it uses the cached topology.
func (s *redisStore) serverOf(ctx context.Context, project uuid.UUID) (*redis.Client, error) {
	if only, ok := s.client.(*redis.Client); ok {
		return only, nil
	}
	return s.cluster.MasterForKey(ctx, hashTag(project))
}

// addrOf returns the address of a project's primary, or "" if this isn't a cluster or the topology is unknown.
func (s *redisStore) addrOf(project uuid.UUID) string {
	if s.cluster == nil {
		return ""
	}
	server, err := s.serverOf(context.Background(), project)
	if err != nil {
		return ""
	}
	return server.Options().Addr
}

// eachPrimary calls do for all primaries, concurrently.
func (s *redisStore) eachPrimary(ctx context.Context, do func(context.Context, *redis.Client) error) error {
	return eachPrimaryOf(ctx, s.client, do)
}

func eachPrimaryOf(ctx context.Context, client redis.UniversalClient, do func(context.Context, *redis.Client) error) error {
	if cluster, ok := client.(*redis.ClusterClient); ok {
		return cluster.ForEachMaster(ctx, do)
	}
	return do(ctx, client.(*redis.Client)) //nolint:errcheck,forcetypeassert // redisconn opens no other kind
}

// probes yields one dummy project ID for each of a cluster's 16384 hash slots. All of them satisfy store.IsProbe.
func probes(yield func(uuid.UUID) bool) {
	const bits = 0x263777 // each combination of these 14 bits in a project's id hashes to a different slot
	project := uuid.Max

	// (n - bits) & bits enumerates all combinations of those bits.
	for n := uint32(0); ; n = (n - bits) & bits {
		binary.BigEndian.PutUint32(project[12:], n)
		if !yield(project) || n == bits {
			return
		}
	}
}

// probesAt yields the probe projects that hash to the primary at addr, along with that primary's client. The order is
// the same on every gateway.
func (s *redisStore) probesAt(ctx context.Context, addr string) iter.Seq2[uuid.UUID, *redis.Client] {
	if only, ok := s.client.(*redis.Client); ok {
		return func(yield func(uuid.UUID, *redis.Client) bool) { yield(uuid.Nil, only) }
	}
	return clusterProbesAt(addr, func(project uuid.UUID) (*redis.Client, error) { return s.serverOf(ctx, project) })
}

// clusterProbesAt implements probesAt for a cluster whose cached topology may change at any time.
//
// After a failover, a redirect can point to the promoted primary before the cached topology lists it as one. If the
// topology is refreshed partway through a scan, the first match may not be the primary's first slot, which holds its
// epoch. The gateway would then treat the primary as newly added and restore nothing. To avoid this, the scan restarts
// after its first match.
func clusterProbesAt(addr string, serverOf func(uuid.UUID) (*redis.Client, error)) iter.Seq2[uuid.UUID, *redis.Client] {
	scan := func(yield func(uuid.UUID, *redis.Client) bool) {
		for project := range probes {
			server, err := serverOf(project)
			if err != nil {
				return
			}
			if server.Options().Addr == addr && !yield(project, server) {
				return
			}
		}
	}

	return func(yield func(uuid.UUID, *redis.Client) bool) {
		for range scan { // a match means that the cached topology now lists the primary
			scan(yield)
			return
		}
	}
}

// isElsewhere reports whether err means that the command's slot is wholly or partly on another node.
func isElsewhere(err error) bool {
	return slices.ContainsFunc([]string{"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN Hash slot"},
		func(prefix string) bool { return redis.HasErrorPrefix(err, prefix) })
}
