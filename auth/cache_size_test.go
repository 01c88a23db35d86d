package auth

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

func emptyCache(t *testing.T) *Cache {
	t.Helper()
	v, err := NewVerifier(Config{Secrets: [][]byte{[]byte(uuid.NewString())}})
	if err != nil {
		t.Fatal(err)
	}
	c, _ := NewCache(v, time.Now)
	return c
}

func TestCache_IsBoundedInBytes(t *testing.T) {
	keyOf := func(i int) [sha256.Size]byte { return sha256.Sum256([]byte(strconv.Itoa(i))) }
	ordinary := Principal{KeyID: uuid.NewString(), UserID: uuid.NewString(), Permissions: []string{"orders.read", "orders.write", "locks.manage"}}
	large := Principal{Permissions: slices.Repeat([]string{"orders.read"}, 400)} // at least 12 KiB

	for name, test := range map[string]struct {
		principal                  Principal
		added, times, fewest, most int
	}{
		"ordinary credentials":               {principal: ordinary, added: 100_000, times: 1, fewest: 100_000, most: 100_000},
		"large credentials":                  {principal: large, added: 10_000, times: 1, fewest: 1000, most: cacheBytes / (12 << 10)},
		"large credentials added repeatedly": {principal: large, added: 1000, times: 10, fewest: 1000, most: 1000},
		"expired credentials":                {principal: Principal{ExpiresAt: time.Unix(1, 0)}, added: 1000, times: 1, fewest: 0, most: 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := emptyCache(t)
			result := &verifiedPrincipal{Principal: test.principal, sets: c.verifier.keySets()}
			for i := range test.added * test.times {
				c.entries.Add(keyOf(i%test.added), result)
			}

			kept := 0
			for i := range test.added {
				if _, ok := c.entries.Get(keyOf(i)); ok {
					kept++
				}
			}
			if kept < test.fewest || kept > test.most {
				t.Errorf("the cache kept %d of %d entries, want %d to %d", kept, test.added, test.fewest, test.most)
			}
		})
	}
}

func TestCache_DoesNotStoreUnsignedTokens(t *testing.T) {
	c := emptyCache(t)
	token := []byte(strings.Repeat("a", 64))
	p, err := c.Verify(token)
	if _, isKept := c.entries.Get(sha256.Sum256(token)); isKept || p.Kind != Platform {
		t.Errorf("verifying an opaque token: got kind %q, error %v, cached=%t; want a platform token that isn't cached", p.Kind, err, isKept)
	}
}
