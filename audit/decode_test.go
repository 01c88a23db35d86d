package audit

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

var typicalLine = NewEntry(Event{
	RequestID: "bdd21d72-1277-4343-be32-284ad670928f", Time: time.Date(2026, 12, 17, 12, 50, 57, 762421451, time.UTC),
	ProjectID: "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", KeyID: "shop-1", CredentialKind: "service_role", OldSecret: true,
	Operation: Forward, Method: "GET", Path: "/orders/7,{8}", Route: "/orders", Upstream: "10.0.0.9:3000",
	Status: 200, QuotaUsed: 4711, QuotaLimit: 60_000, DurationMS: 1.781, Client: "203.0.113.7", Gateway: "host-1",
	UpstreamMS: 0.9, Plan: "pro", UserAgent: "curl/8.5.0",
}).Line

func TestDecode_TypicalLineUsesFastPath(t *testing.T) {
	if !new(Event).decode(string(typicalLine)) {
		t.Errorf("decode rejected %s; the fallback to encoding/json makes reports several times slower", typicalLine)
	}
}

func TestMayNeedUnescaping_ChecksEveryByteAtEveryPosition(t *testing.T) {
	for value := range 256 {
		want := value < ' ' || value > '~' || value == '\\'
		for pos := range 19 {
			text := []byte(" ~[]a ~[]a ~[]a ~[]")
			text[pos] = byte(value)
			if got := mayNeedUnescaping(string(text)); got != want {
				t.Errorf("mayNeedUnescaping(%q) = %v, want %v", text, got, want)
			}
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(string(typicalLine))
	for _, line := range []string{
		`{"path":"a\"b"}`, `{"path":"é"}`, "{\"path\":\"\xff\"}", "{\"path\":\"\t\"}", `{"path":7}`, `{"path":"}`, `{"path":null}`, `{"PATH":"/"}`,
		`{"status":+1}`, `{"status":01}`, `{"status":1.0}`, `{"status":"1"}`, `{"status":99999999999999999999}`, `{"status":1,"status":2}`,
		`{"status":1,"path":"/"}`, `{"status":1,"other":"/"}`,
		`{"queue_ms":.5}`, `{"queue_ms":5.}`, `{"queue_ms":0x1p1}`, `{"queue_ms":Inf}`, `{"queue_ms":1e2}`, `{"queue_ms":}`,
		`{"old_secret":false}`, `{"time":"yesterday"}`, `{"time":"2026-12-17T12:00:00+01:00"}`, `{"status":1,}`, `{"status":1}x`, `{}`, `{`,
	} {
		f.Add(line)
	}

	f.Fuzz(func(t *testing.T, line string) {
		var got, want Event
		if !got.decode(line) {
			return
		}
		if err := json.Unmarshal([]byte(line), &want); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q was read as %+v, but encoding/json reads %+v (error: %v)", line, got, want, err)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	b.Run("own", func(b *testing.B) {
		for b.Loop() {
			new(Event).decode(string(typicalLine))
		}
	})
	b.Run("reflection", func(b *testing.B) {
		for b.Loop() {
			_ = json.Unmarshal(typicalLine, new(Event))
		}
	})
}
