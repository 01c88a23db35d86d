// Package redisrecords stores the audit history, usage and lists in Redis. It doesn't handle locks but may share a
// server with them, so it splits its work into small pieces (paging.go) and evicts its own data when memory runs low
// (space.go).
//
// All keys start with {audit}, which puts them on the same cluster node. They are described in history.lua,
// usage_add.lua and lists_swap.lua. Every script must be safe to retry, because the cluster client resends a command
// after a lost reply.
package redisrecords

import "github.com/redis/go-redis/v9"

// Storage implements history.Storage and history.UsageAndListsStorage.
type Storage struct {
	client    redis.UniversalClient
	evictions *evictions
}

// New returns a Storage that takes ownership of client. Closing the Storage closes the client.
func New(client redis.UniversalClient) Storage {
	return Storage{client: client, evictions: &evictions{}}
}

// Close implements history.Storage.
func (s Storage) Close() error { return s.client.Close() }
