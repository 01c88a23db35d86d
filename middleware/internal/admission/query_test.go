package admission

import (
	"testing"

	"github.com/valyala/fasthttp"
)

// Queries are parsed in pooled buffers, which the next request overwrites.
func TestKeyInQuery_IsNotReplacedByTheNextRequest(t *testing.T) {
	keyOf := func(target string) []byte {
		var header fasthttp.RequestHeader
		header.SetRequestURI(target)
		key, err := inQuery(&header, "key")
		if err != nil {
			t.Fatalf("reading the key of %s: %v", target, err)
		}
		return key
	}

	for range 20 { // the pool doesn't always return the same buffer
		first := keyOf("/?key=of-acme")
		second := keyOf("/?key=of-beta")
		if string(first) != "of-acme" || string(second) != "of-beta" {
			t.Fatalf("two requests have the keys %q and %q, want of-acme and of-beta", first, second)
		}
	}
}
