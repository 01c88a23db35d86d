package locks

import (
	"net/http"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// handler hands out strings like Fiber's, which share memory with a request.
type handler struct{ buffers [][]byte }

func (h *handler) param(text string) string {
	buffer := []byte(text)
	h.buffers = append(h.buffers, buffer)
	return unsafe.String(&buffer[0], len(buffer)) //nolint:gosec // as Fiber does
}

// end overwrites the strings, as the next request would.
func (h *handler) end() {
	for _, buffer := range h.buffers {
		for i := range buffer {
			buffer[i] = 'x'
		}
	}
}

func TestStrings_LeaseOutlivesItsHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h handler
		var got []string
		client := New(h.param("https://a.example"), h.param("sk-key"))
		gateway := to(&FakeGateway{})
		client.HTTPClient.Transport = transport(func(r *http.Request) (*http.Response, error) {
			got = append(got, r.Method+" "+r.URL.String()+" "+r.Header.Get("Authorization"))
			return gateway(r)
		})

		lease, err := client.Acquire(t.Context(), h.param("cart-1"))
		if err != nil {
			t.Fatal(err)
		}
		h.end()
		time.Sleep(12 * time.Second)
		if err := lease.Release(t.Context()); err != nil {
			t.Errorf("Release: got %v, want no error", err)
		}

		const target = " https://a.example/locks/cart-1/lease Bearer sk-key"
		if want := []string{"POST" + target, "PATCH" + target, "DELETE" + target}; !slices.Equal(got, want) {
			t.Errorf("got the requests %q, want %q", got, want)
		}
	})
}

func TestStrings_ResultsAndOptionsOutliveTheirHandler(t *testing.T) {
	var h handler
	path := filepath.Join(t.TempDir(), "key")
	writeKeyFile(t, path, "sk-key")
	client := NewWithKeyFile("https://a.example", h.param(path))
	client.HTTPClient.Transport = to(&FakeGateway{})

	lock, _ := client.Get(t.Context(), h.param("cart-1"))
	detached, _ := client.AcquireDetached(t.Context(), h.param("cart-1"))
	holder := Holder(h.param("cron-1"))
	list := client.List(t.Context(), h.param("cart-"))
	h.end()

	writeKeyFile(t, path, "sk-new")
	var prefix, key string
	client.HTTPClient.Transport = transport(func(r *http.Request) (*http.Response, error) {
		prefix, key = r.URL.Query().Get("prefix"), r.Header.Get("Authorization")
		return response{Status: 200, Text: `{"locks":[]}`}.http(), nil
	})
	list(func(Lock, error) bool { return true })

	got := []string{lock.Key, detached.Key, newOptions([]Option{holder}).holder, prefix, key}
	if want := []string{"cart-1", "cart-1", "cron-1", "cart-", "Bearer sk-new"}; !slices.Equal(got, want) {
		t.Errorf("Lock.Key, Detached.Key, the holder, the list's prefix and the rotated key: got %q, want %q", got, want)
	}
}
