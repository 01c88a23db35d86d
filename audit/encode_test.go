package audit

import (
	"bytes"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/text/jsonline"
)

func TestNewEntry_EncodesLikeEncodingJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		var e Event
		filled := random.Float64() // fraction of the fields to set
		for field, value := range reflect.ValueOf(&e).Elem().Fields() {
			generated := randomValue(random, value.Type())
			if generated == nil {
				t.Fatalf("Event.%s has a new type: add it to randomValue, and to encode", field.Name)
			}
			if random.Float64() < filled {
				value.Set(reflect.ValueOf(generated).Convert(value.Type()))
			}
		}

		if got, want := NewEntry(e).Line, jsonline.EncodeForLog(&e); !bytes.Equal(got, want) {
			t.Fatalf("encoding %#v:\ngot  %s\nwant %s", e, got, want)
		}
	}
}

func TestNewEntry_EscapesControlCharactersAndNoncharacters(t *testing.T) {
	const path = "/é😀\x7f\u0085\u009f\ufdd0\uffff\U0001fffe"
	const want = `"path":"/é😀\u007f\u0085\u009f\ufdd0\uffff\ud83f\udffe"`

	line := NewEntry(Event{Path: path}).Line
	if !bytes.Contains(line, []byte(want)) {
		t.Errorf("the line is %q, want one with %s", line, want)
	}
	if read, err := ParseEntry(line); err != nil || read.Path != path {
		t.Errorf("reading %s gave %+v and %v, want the path %q", line, read, err, path)
	}
}

// randomValue returns nil for an unknown type. Most values are ordinary, because a single unusual number or time
// makes the whole event fall back to encoding/json.
func randomValue(r *rand.Rand, of reflect.Type) any {
	switch kind := of.Kind(); {
	case kind == reflect.String:
		anyByte := string([]byte{byte(r.UintN(256))}) //nolint:gosec // it fits
		return oneOf(r, "", "key_7", "/a b") + oneOf(r, "-", anyByte) + rarely(r, "", `"`, `\`, "<&>", "é", "\u2028", strings.Repeat("x", 1100))
	case kind == reflect.Int, kind == reflect.Int64:
		return rarely(r, r.Int64N(1000), -1, math.MaxInt64, math.MinInt64)
	case kind == reflect.Float64:
		ordinary := oneOf(r, float64(r.IntN(100_000))/1000, r.NormFloat64())
		return rarely(r, ordinary, math.Copysign(0, -1), 1e-6, 9.9e-7, -1e-9, 9.9e20, 1e21, math.NaN(), math.Inf(1))
	case kind == reflect.Bool:
		return true
	case of == reflect.TypeFor[time.Time]():
		at := time.Unix(r.Int64N(4e9), oneOf(r, 0, 120e6, r.Int64N(1e9))).UTC()
		return rarely(r, at, at.In(time.FixedZone("", -9000)), at.In(time.FixedZone("", 100*3600)), at.AddDate(10_000, 0, 0))
	}
	return nil
}

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func rarely[T any](r *rand.Rand, usual T, odd ...T) T {
	if r.IntN(10) > 0 {
		return usual
	}
	return oneOf(r, odd...)
}

func BenchmarkEncode(b *testing.B) {
	e := &Event{
		RequestID: "bdd21d72-1277-4343-be32-284ad670928f", Time: time.Now(),
		ProjectID: "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", KeyID: "shop-1", CredentialKind: "service_role",
		Operation: Forward, Method: "GET", Path: "/orders/7", Route: "/orders", Upstream: "10.0.0.9:3000",
		Status: 200, QuotaUsed: 4711, QuotaLimit: 60_000, DurationMS: 1.781, Client: "203.0.113.7", Gateway: "host-1",
	}

	b.Run("own", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			e.encode()
		}
	})
	b.Run("reflection", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			jsonline.Encode(e)
		}
	})
}
