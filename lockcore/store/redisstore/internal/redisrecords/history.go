package redisrecords

import (
	"context"
	_ "embed"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/audit/history"
)

const (
	historyPrefix = "{audit}:" // prefix of all history keys; see history.lua
	segmentsKey   = historyPrefix + "segments"
	notesKey      = historyPrefix + "notes" // hash that holds the notes

	recordOverhead = 130 // bytes of overhead per sorted set member
	recordKeySize  = 8
	recordsPerCall = 256 // records added per script call; small, because scripts block lock requests
	mergesPerCall  = 32  // keys merged per script call; small for the same reason
)

var (
	//go:embed lua/history.lua
	addRecordsSource string
	addRecords       = redis.NewScript(addRecordsSource)
	//go:embed lua/history_merge.lua
	mergeRecordsSource string
	mergeRecords       = redis.NewScript(mergeRecordsSource)
	removeSegment      = redis.NewScript(`redis.call('UNLINK', KEYS[2]) return redis.call('HDEL', KEYS[1], ARGV[1])`)
)

// readHash reads a hash. On error, it also reloads the cluster topology, because go-redis would otherwise take up to a
// minute to find the new primary after a failover. Reloading here is enough, since every history operation starts by
// reading a hash.
func (s Storage) readHash(ctx context.Context, key string) (map[string]string, error) {
	fields, err := s.client.HGetAll(ctx, key).Result()
	if cluster, ok := s.client.(*redis.ClusterClient); ok && err != nil {
		cluster.ReloadState(ctx)
	}
	return fields, err
}

// Segments implements history.Storage. Each field of the hash is a segment: "<first time> <last time> <bytes>".
func (s Storage) Segments(ctx context.Context) ([]history.Segment, error) {
	fields, err := s.readHash(ctx, segmentsKey)

	segments := make([]history.Segment, 0, len(fields))
	for name, value := range fields {
		var numbers [3]int64
		for i, digits := range strings.SplitN(value, " ", len(numbers)) {
			numbers[i], _ = strconv.ParseInt(digits, 10, 64) // on error, the time is 0, so the segment is removed as expired
		}
		segments = append(segments, history.Segment{Name: name, First: numbers[0], Last: numbers[1], Size: numbers[2]})
	}
	return segments, err
}

// Add implements history.Storage. Each segment is a sorted set in which the score is a record's key and the member is
// the 8-byte key followed by the value.
func (s Storage) Add(ctx context.Context, segment history.Segment, records []history.Record) error {
	for part := range slices.Chunk(records, recordsPerCall) {
		args := append(make([]any, 0, 4+2*len(part)), segment.Name, segment.First, segment.Last, history.SizeOf(part, recordOverhead))
		for _, r := range part {
			member := binary.BigEndian.AppendUint64(make([]byte, 0, recordKeySize+len(r.Value)), uint64(r.Key)) //nolint:gosec // only its bits matter
			args = append(args, r.Key, append(member, r.Value...))
		}
		if err := addRecords.Run(ctx, s.client, []string{segmentsKey, historyPrefix + segment.Name}, args...).Err(); err != nil {
			return wrapIfFull(err)
		}
	}
	return nil
}

// Read implements history.Storage. It reads all addresses in one round trip.
func (s Storage) Read(ctx context.Context, addresses []history.Address) ([][]byte, error) {
	pipe := s.client.Pipeline()
	replies := make([]*redis.StringSliceCmd, len(addresses))
	for i, a := range addresses {
		replies[i] = pipe.ZRangeArgs(ctx, redis.ZRangeArgs{Key: historyPrefix + a.Segment, Start: a.Key, Stop: a.Key, ByScore: true})
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return nil, err
	}

	// Concatenate the values for each address, stripping the key prefix from each member.
	values := make([][]byte, len(addresses))
	for i, reply := range replies {
		for _, member := range reply.Val() {
			values[i] = append(values[i], member[min(len(member), recordKeySize):]...)
		}
	}
	return values, nil
}

// Merge implements history.Storage.
func (s Storage) Merge(ctx context.Context, name string, low, high int64) (err error) {
	for ; low <= high && err == nil; low += mergesPerCall {
		err = mergeRecords.Run(ctx, s.client, []string{historyPrefix + name}, low, min(low+mergesPerCall-1, high)).Err()
	}
	return wrapIfFull(err)
}

// Remove implements history.Storage.
func (s Storage) Remove(ctx context.Context, name string) error {
	return removeSegment.Run(ctx, s.client, []string{segmentsKey, historyPrefix + name}, name).Err()
}

// Notes implements history.Storage.
func (s Storage) Notes(ctx context.Context) (map[string]string, error) {
	return s.readHash(ctx, notesKey)
}

// SetNote implements history.Storage.
func (s Storage) SetNote(ctx context.Context, name, text string) error {
	if text == "" {
		return s.client.HDel(ctx, notesKey, name).Err()
	}
	return wrapIfFull(s.client.HSet(ctx, notesKey, name, text).Err())
}
