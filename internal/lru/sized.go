package lru

import (
	"math"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// Sized is a cache bounded by its total size in bytes. It's safe for concurrent use.
type Sized[K comparable, V any] interface {
	Add(key K, value V)
	Get(key K) (value V, ok bool)
	Remove(key K)
}

// NewSized returns a cache that allocates memory only as it fills. bytesOf must always return the same size for a value.
//
// Each Add also evicts a few of the oldest entries if isObsolete reports true for them, so short-lived values don't fill
// the cache.
func NewSized[K comparable, V any](maxBytes int, bytesOf func(V) int, isObsolete func(V) bool) Sized[K, V] {
	c := &sizedCache[K, V]{freeBytes: maxBytes, bytesOf: bytesOf, isObsolete: isObsolete}
	c.entries, _ = simplelru.NewLRU(math.MaxInt, func(_ K, value V) { c.freeBytes += bytesOf(value) }) // can't fail: the size is positive
	return c
}

const obsoletePerAdd = 2 // more than one, so that the cache can shrink

type sizedCache[K comparable, V any] struct {
	bytesOf    func(V) int
	isObsolete func(V) bool

	mu        sync.Mutex
	entries   *simplelru.LRU[K, V]
	freeBytes int
}

func (c *sizedCache[K, V]) Add(key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for range obsoletePerAdd {
		if _, oldest, ok := c.entries.GetOldest(); ok && c.isObsolete(oldest) {
			c.entries.RemoveOldest()
		}
	}

	c.entries.Remove(key) // Add alone wouldn't call the eviction callback, which frees the old value's bytes
	c.entries.Add(key, value)
	c.freeBytes -= c.bytesOf(value)
	for c.freeBytes < 0 {
		c.entries.RemoveOldest()
	}
}

func (c *sizedCache[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries.Get(key)
}

func (c *sizedCache[K, V]) Remove(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries.Remove(key)
}
