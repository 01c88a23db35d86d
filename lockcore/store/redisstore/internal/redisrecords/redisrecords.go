// Package redisrecords keeps the audit history, usage and the lists in Redis. It knows nothing about locks, but may share
// their server. So it sends its work in small portions (portions.go), and evicts its own data when memory is short (space.go).
//
// All keys start with {audit}, which puts them on one node of a cluster. history.lua, usage_add.lua and lists_swap.lua
// describe them. Every script has to be safe to repeat, because a cluster's client resends a command after a lost reply.
package redisrecords

import "github.com/redis/go-redis/v9"

// Storage implements history.Storage and history.Host.
type Storage struct {
	client    redis.UniversalClient
	evictions *evictions
}

// New returns the records on a server. It takes over the client, and Close closes it.
func New(client redis.UniversalClient) Storage {
	return Storage{client: client, evictions: &evictions{}}
}

// Close implements history.Storage.
func (s Storage) Close() error { return s.client.Close() }
