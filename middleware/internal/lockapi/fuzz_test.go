package lockapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"net/url"
	"strconv"
	"testing"

	"github.com/project-locks/gateway/internal/protocol/lockkey"
)

func FuzzDecodeKey(f *testing.F) {
	for _, seed := range []string{"a", "%61", "a%2Fb", "%252F", "..", "%2e", "%", "a%zz", "\xff", "a\x00", "k\u00e9", "+"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		key, err := decodeKey(raw)
		if err != nil {
			if key != "" {
				t.Fatalf("%q: rejected, but returned the key %q", raw, key)
			}
			return
		}
		if !lockkey.IsValid(key) {
			t.Fatalf("decodeKey(%q) = %q, want an error for an invalid key", raw, key)
		}
		if decoded, err := url.PathUnescape(raw); err != nil || decoded != key {
			t.Fatalf("%q: key %q, but the path decodes to %q", raw, key, decoded)
		}
		if again, err := decodeKey(key); err != nil || again != key {
			t.Fatalf("%q: the key %q parses as %q, %v", raw, key, again, err)
		}
	})
}

func FuzzDecodeTTL(f *testing.F) {
	for _, seed := range []string{
		`{"ttl_seconds":5}`, ` { "ttl_seconds" : 7776000 } `, `{"ttl_seconds":5.0}`, `{"ttl_seconds":"5"}`,
		`{"ttl_seconds":5,"ttl_seconds":6}`, `{"ttl_seconds":5}x`, `[]`, `{"ttl_seconds":-0}`, `{"ttl_seconds":1e9}`,
		`{"\u0074tl_seconds":5}`, `{"ttl_seconds":99999999999999999999}`, "{\"ttl_seconds\":5}\x00", ``,
		`{"ttl_seconds":5,"slots":3}`, `{"slots":3,"ttl_seconds":[5,6]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := decodeObject(body)
		if want, valid := decodeTokens(body); got != want || valid != (err == nil) {
			t.Fatalf("decodeObject(%q) = %+v, %v; want %+v, valid: %v", body, got, err, want, valid)
		}
	})
}

// decodeTokens is a slow reference implementation of decodeObject that uses encoding/json.
func decodeTokens(body []byte) (leaseBody, bool) {
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	if start, _ := d.Token(); start != json.Delim('{') || !json.Valid(body) {
		return leaseBody{}, false
	}
	fields := map[json.Token]int64{}
	for d.More() {
		name, _ := d.Token()
		value, _ := d.Token()
		number, _ := value.(json.Number)
		whole, err := number.Int64()
		if errors.Is(err, strconv.ErrRange) {
			whole, err = math.MaxInt64, nil
		}
		known := name == "ttl_seconds" || name == "slots"
		if _, repeated := fields[name]; repeated || !known || err != nil {
			return leaseBody{}, false
		}
		fields[name] = whole
	}
	if _, hasTTL := fields["ttl_seconds"]; !hasTTL {
		return leaseBody{}, false
	}
	return leaseBody{ttlSeconds: fields["ttl_seconds"], slots: fields["slots"], hasSlots: len(fields) == 2}, true
}
