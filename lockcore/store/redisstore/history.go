package redisstore

import (
	"context"
	_ "embed"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

const (
	historyPrefix = "{audit}:" // start of all keys of the history, which history.lua describes
	segmentsKey   = historyPrefix + "segments"
	notesKey      = historyPrefix + "notes" // key of the hash with the notes

	historyTimeout = 2 * time.Second

	recordOverhead = 130 // bytes that Redis needs for a member of a sorted set
	recordKeySize  = 8
	recordsPerCall = 256 // records that one script adds; few, because lock requests wait while it runs
	mergesPerCall  = 32  // keys that one script merges; few, because lock requests wait while it runs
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

var _, _ audit.Keeper = (*Store)(nil), Config{}

// OpenHistory implements audit.Keeper, with connections of its own.
func (s *Store) OpenHistory(r audit.Retention) (audit.History, error) {
	return s.config.openHistory(r, max(historyTimeout, s.requestTimeout))
}

// OpenHistory implements audit.Keeper, for a Redis that needn't be the lock store.
func (c Config) OpenHistory(r audit.Retention) (audit.History, error) {
	return c.openHistory(r, historyTimeout)
}

func (c Config) openHistory(r audit.Retention, timeout time.Duration) (audit.History, error) {
	client, err := redisconn.Open(redisconn.Config{URL: c.URL, Mode: string(c.Mode), TLS: c.TLS, Timeout: timeout, PoolSize: 4})
	if err != nil {
		return nil, err
	}
	return history.New(newHistoryKeys(client), r), nil
}

// historyKeys implements history.Storage.
type historyKeys struct {
	client    redis.UniversalClient
	evictions *evictions
}

func newHistoryKeys(client redis.UniversalClient) historyKeys {
	return historyKeys{client: client, evictions: &evictions{}}
}

// readHash reads a hash. After an error, it also reloads a cluster's topology, because go-redis by itself would take up
// to a minute to find the new primary after a failover. Doing that here is enough, because every operation of the
// history starts by reading a hash.
func (h historyKeys) readHash(ctx context.Context, key string) (map[string]string, error) {
	fields, err := h.client.HGetAll(ctx, key).Result()
	if cluster, ok := h.client.(*redis.ClusterClient); ok && err != nil {
		cluster.ReloadState(ctx)
	}
	return fields, err
}

// Segments implements history.Storage. Each field of the hash is a segment: "<first time> <last time> <bytes>".
func (h historyKeys) Segments(ctx context.Context) ([]history.Segment, error) {
	fields, err := h.readHash(ctx, segmentsKey)

	segments := make([]history.Segment, 0, len(fields))
	for name, value := range fields {
		var numbers [3]int64
		for i, digits := range strings.SplitN(value, " ", len(numbers)) {
			numbers[i], _ = strconv.ParseInt(digits, 10, 64) // a damaged segment looks old, and is removed
		}
		segments = append(segments, history.Segment{Name: name, First: numbers[0], Last: numbers[1], Size: numbers[2]})
	}
	return segments, err
}

// Add implements history.Storage. A segment is a sorted set. A record's key is its score, and its member is that key in
// 8 bytes, followed by the value.
func (h historyKeys) Add(ctx context.Context, s history.Segment, records []history.Record) error {
	for part := range slices.Chunk(records, recordsPerCall) {
		args := append(make([]any, 0, 4+2*len(part)), s.Name, s.First, s.Last, history.SizeOf(part, recordOverhead))
		for _, r := range part {
			member := binary.BigEndian.AppendUint64(make([]byte, 0, recordKeySize+len(r.Value)), uint64(r.Key)) //nolint:gosec // only its bits matter
			args = append(args, r.Key, append(member, r.Value...))
		}
		if err := addRecords.Run(ctx, h.client, []string{segmentsKey, historyPrefix + s.Name}, args...).Err(); err != nil {
			return wrapIfFull(err)
		}
	}
	return nil
}

// Read implements history.Storage. It reads all addresses in one round trip.
func (h historyKeys) Read(ctx context.Context, addresses []history.Address) ([][]byte, error) {
	pipe := h.client.Pipeline()
	replies := make([]*redis.StringSliceCmd, len(addresses))
	for i, a := range addresses {
		replies[i] = pipe.ZRangeArgs(ctx, redis.ZRangeArgs{Key: historyPrefix + a.Segment, Start: a.Key, Stop: a.Key, ByScore: true})
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return nil, err
	}

	// Join the values of each address, without the key that each member starts with.
	values := make([][]byte, len(addresses))
	for i, reply := range replies {
		for _, member := range reply.Val() {
			values[i] = append(values[i], member[min(len(member), recordKeySize):]...)
		}
	}
	return values, nil
}

func (h historyKeys) Merge(ctx context.Context, name string, low, high int64) (err error) {
	for ; low <= high && err == nil; low += mergesPerCall {
		err = mergeRecords.Run(ctx, h.client, []string{historyPrefix + name}, low, min(low+mergesPerCall-1, high)).Err()
	}
	return wrapIfFull(err)
}

func (h historyKeys) Remove(ctx context.Context, name string) error {
	return removeSegment.Run(ctx, h.client, []string{segmentsKey, historyPrefix + name}, name).Err()
}

func (h historyKeys) Notes(ctx context.Context) (map[string]string, error) {
	return h.readHash(ctx, notesKey)
}

func (h historyKeys) SetNote(ctx context.Context, name, text string) error {
	if text == "" {
		return h.client.HDel(ctx, notesKey, name).Err()
	}
	return wrapIfFull(h.client.HSet(ctx, notesKey, name, text).Err())
}

func (h historyKeys) Close() error { return h.client.Close() }
