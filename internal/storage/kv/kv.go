// Package kv defines a minimal key-value interface for a single-process database. It lets the usage and lists packages
// use the same code for in-memory and file storage.
package kv

import "sync"

// DB stores key-value pairs in named buckets. It's safe for concurrent use.
type DB interface {
	View(func(Tx)) error
	// Update calls do and applies its changes atomically.
	Update(do func(Tx)) error
}

// Tx is a transaction on a DB. If a write fails, Update returns the error.
type Tx interface {
	// Get returns "" for a missing key.
	Get(bucket, key string) string
	// Put creates the bucket if necessary. An empty value removes the key.
	Put(bucket, key, value string)
	// Each calls visit for every key in a bucket, in no particular order. The callback must not change that bucket.
	Each(bucket string, visit func(key, value string))
	// Drop removes a bucket, if it exists.
	Drop(bucket string)
}

// InMemory returns an empty DB.
func InMemory() DB { return &memory{buckets: buckets{}} }

type memory struct {
	mu      sync.RWMutex
	buckets buckets
}

func (m *memory) View(do func(Tx)) error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	do(m.buckets)
	return nil
}

func (m *memory) Update(do func(Tx)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	do(m.buckets)
	return nil
}

type buckets map[string]map[string]string

func (b buckets) Get(bucket, key string) string { return b[bucket][key] }

func (b buckets) Put(bucket, key, value string) {
	if value == "" {
		delete(b[bucket], key)
		return
	}
	if b[bucket] == nil {
		b[bucket] = map[string]string{}
	}
	b[bucket][key] = value
}

func (b buckets) Each(bucket string, visit func(key, value string)) {
	for key, value := range b[bucket] {
		visit(key, value)
	}
}

func (b buckets) Drop(bucket string) { delete(b, bucket) }
