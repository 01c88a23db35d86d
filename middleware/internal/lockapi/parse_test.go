package lockapi

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestDecodeKey(t *testing.T) {
	for _, c := range []struct{ raw, want string }{ // an empty want means the key is rejected
		{"a", "a"},
		{"A-z.0_9:b", "A-z.0_9:b"},
		{"%61", "a"},
		{"...", "..."},
		{strings.Repeat("k", protocol.MaxKey), strings.Repeat("k", protocol.MaxKey)},
		{strings.Repeat("%6B", protocol.MaxKey), strings.Repeat("k", protocol.MaxKey)},
		{strings.Repeat("k", protocol.MaxKey+1), ""},
		{strings.Repeat("%6B", protocol.MaxKey) + "k", ""},
		{"", ""},
		{".", ""},
		{"..", ""},
		{"%2e%2E", ""},
		{"a%2Fb", ""},
		{"a%252Fb", ""},
		{"a%00", ""},
		{"a%", ""},
		{"a%4", ""},
		{"a%zz", ""},
		{"a+b", ""},
		{"a b", ""},
		{"a%0D%0Ab", ""},
		{"k\u00e9", ""},
		{"%C3%A9", ""},
		{"a;b", ""},
	} {
		got, err := decodeKey(c.raw)
		if got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("decodeKey(%q) = %q, %v; want %q", c.raw, got, err, c.want)
		}
	}
}

func TestLockToken(t *testing.T) {
	const upper = "6BA7B810-9DAD-41D1-80B4-00C04FD430C8"
	valid := uuid.MustParse(requesttest.LockTokenText)
	for name, c := range map[string]struct {
		values []string
		want   uuid.UUID // uuid.Nil if the values are rejected
	}{
		"36 characters":          {[]string{requesttest.LockTokenText}, valid},
		"upper case":             {[]string{upper}, valid},
		"missing":                {nil, uuid.Nil},
		"empty":                  {[]string{""}, uuid.Nil},
		"the same twice":         {[]string{requesttest.LockTokenText, requesttest.LockTokenText}, uuid.Nil},
		"the nil UUID":           {[]string{uuid.Nil.String()}, uuid.Nil},
		"32 digits":              {[]string{strings.ReplaceAll(requesttest.LockTokenText, "-", "")}, uuid.Nil},
		"in braces":              {[]string{"{" + requesttest.LockTokenText + "}"}, uuid.Nil},
		"a URN":                  {[]string{"urn:uuid:" + requesttest.LockTokenText}, uuid.Nil},
		"spaces around":          {[]string{" " + requesttest.LockTokenText}, uuid.Nil},
		"36 characters, not hex": {[]string{strings.Repeat("z", 36)}, uuid.Nil},
	} {
		t.Run(name, func(t *testing.T) {
			var values [][]byte
			for _, v := range c.values {
				values = append(values, []byte(v))
			}
			got, err := lockToken(values)
			if got != c.want || (err == nil) != (c.want != uuid.Nil) {
				t.Errorf("lockToken(%q) = %v, %v; want %v", c.values, got, err, c.want)
			}
		})
	}
}

func TestDecodeObject(t *testing.T) {
	decodeTTL := func(body []byte) (int64, error) {
		decoded, err := decodeObject(body)
		return decoded.ttlSeconds, err
	}
	for _, body := range []string{`{"ttl_seconds":30,"slots":3}`, `{ "slots": 3 , "ttl_seconds": 30 }`} {
		if got, err := decodeObject([]byte(body)); got != (leaseBody{30, 3, true}) || err != nil {
			t.Errorf("decoding %s: got %+v, %v; want a TTL of 30 and 3 slots", body, got, err)
		}
	}
	for _, body := range []string{`{"ttl_seconds":30}`, " {\n\"ttl_seconds\" : 30 }\r\n"} {
		if got, err := decodeTTL([]byte(body)); got != 30 || err != nil {
			t.Errorf("decoding %s: got %d, %v; want 30", body, got, err)
		}
	}
	for _, body := range []string{
		``, ` `, `null`, `30`, `"30"`, `[]`, `[30]`, `{}`, `{"ttl_seconds"}`, `{"ttl_seconds":}`,
		`{"ttl_seconds":"30"}`, `{"ttl_seconds":30.0}`, `{"ttl_seconds":3e1}`, `{"ttl_seconds":030}`, `{"ttl_seconds":+30}`,
		`{"ttl_seconds":null}`, `{"ttl_seconds":true}`, `{"ttl_seconds":[30]}`, `{"ttl_seconds":{}}`, `{"ttl_seconds":NaN}`,
		`{"ttl_seconds":30,"ttl_seconds":30}`, `{"ttl_seconds":30,"x":1}`, `{"x":1,"ttl_seconds":30}`, `{"TTL_seconds":30}`,
		`{"ttl_seconds":30}{}`, `{"ttl_seconds":30} x`, `{"ttl_seconds":30},`, `{"ttl_seconds":30`, `{'ttl_seconds':30}`,
		"{\"ttl_seconds\":30}\x00", "\xef\xbb\xbf{\"ttl_seconds\":30}", `{"ttl_seconds":30,}`, `{,"ttl_seconds":30}`,
		`{"slots":3}`, `{"ttl_seconds":30,"slots":3,"slots":3}`, `{"ttl_seconds":30,"slots":"3"}`, `{"ttl_seconds":30,"slots":null}`,
	} {
		if got, err := decodeTTL([]byte(body)); err == nil {
			t.Errorf("decoding %q: got %d, want an error", body, got)
		}
	}
	if got, err := decodeTTL([]byte(`{"ttl_seconds":99999999999999999999}`)); err != nil || got <= maxTTL {
		t.Errorf("TTL above the int64 range: got %d, %v; want an out-of-range TTL and no error", got, err)
	}
	if got, err := decodeTTL([]byte(`{"ttl_seconds":-99999999999999999999}`)); err != nil || (got >= minTTL && got <= maxTTL) {
		t.Errorf("TTL below the int64 range: got %d, %v; want an out-of-range TTL and no error", got, err)
	}
}

func TestFingerprint_IsTheDigestOfTheLowerCaseToken(t *testing.T) {
	const want = "2a64f8555ae94463" // printf %s TOKEN | sha256sum | cut -c 1-16

	token := strings.ToUpper(requesttest.LockTokenText)
	if got := protocol.Fingerprint(uuid.MustParse(token)); got != want {
		t.Errorf("the fingerprint of %s is %q, want %q", token, got, want)
	}
}

func TestDecodeBody_AcceptsCommonFileEncodings(t *testing.T) {
	for name, body := range testkit.SavedForms(`{"ttl_seconds": 30}` + "\n") {
		if got, err := decodeBody([]byte(body)); got.ttlSeconds != 30 {
			t.Errorf("%s: got %+v, %v; want a TTL of 30", name, got, err)
		}
	}
	for _, body := range []string{"'{ttl_seconds: 30}'", "{“ttl_seconds”: 30}"} {
		if _, err := decodeBody([]byte(body)); !errors.Is(err, errQuotes) {
			t.Errorf("decoding %s: got error %v, want errQuotes", body, err)
		}
	}
	if _, err := decodeBody([]byte("ttl_seconds=30")); err == nil || errors.Is(err, errQuotes) {
		t.Errorf("decoding a form: got error %v, want one that doesn't blame quotes", err)
	}
}

func TestDefaultHolder(t *testing.T) {
	long := strings.Repeat("s", protocol.MaxHolder)
	for want, principal := range map[string]auth.Principal{
		"key_1 at ::1":            {KeyID: "key_1", UserID: "u"},
		"worker at ::1":           {KeyID: "random", UserID: "worker", Issuer: "ci"},
		long[:118] + "... at ::1": {UserID: long, Issuer: "ci"},
		"::1":                     {KeyID: "random", UserID: "müller", Issuer: "ci"},
	} {
		if got := defaultHolder(request.Caller{Principal: principal}, "::1"); got != want {
			t.Errorf("default holder for %+v: got %q, want %q", principal, got, want)
		}
	}
}
