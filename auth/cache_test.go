package auth_test

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

// newCache returns a cache and its verifier, which accept the test secret and
// use the current time.
func newCache(tb testing.TB) (*auth.Cache, *auth.Verifier) {
	tb.Helper()
	v := newVerifier(tb, func(c *auth.Config) { c.Now = nil })
	return must(auth.NewCache(v, time.Now)), v
}

func mintForAnHour() string {
	return must(auth.Mint(secret, auth.Grant{
		Kind: auth.ServiceRole, Project: uuid.New(), KeyID: "k1", IssuedAt: time.Now(), ExpiresAt: time.Now().Add(time.Hour),
	}))
}

func TestCache_ReturnsSamePrincipalAsVerifier(t *testing.T) {
	c, v := newCache(t)
	credential := mintForAnHour()
	want := accepted(t, v, credential)
	for range 2 {
		if got, err := c.Verify([]byte(credential)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("Verify through the cache: got %+v, %v; want %+v", got, err, want)
		}
	}
}

func TestCache_ExpiresWithTheCredential(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := newCache(t)
		credential := mintForAnHour()
		for _, step := range []struct {
			pass time.Duration
			ok   bool
		}{{0, true}, {time.Hour - time.Nanosecond, true}, {time.Nanosecond, false}, {time.Hour, false}} {
			time.Sleep(step.pass)
			if _, err := c.Verify([]byte(credential)); (err == nil) != step.ok {
				t.Errorf("Verify after another %v: got error %v, want accepted=%t", step.pass, err, step.ok)
			}
		}
	})
}

func TestCache_ComparesTheWholeCredential(t *testing.T) {
	c, _ := newCache(t)
	credential := mintForAnHour()
	if _, err := c.Verify([]byte(credential)); err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{credential + " ", " " + credential, "ak-" + credential[3:], credential[:len(credential)-2] + "AA"} {
		if p, err := c.Verify([]byte(other)); err == nil {
			t.Errorf("an altered credential was accepted as %+v, want a refusal", p)
		}
	}
}

func TestCache_DropsResultsWhenKeysChange(t *testing.T) {
	c, v := newCache(t)
	credential := mintForAnHour()
	followed := c.Follow([]byte(credential))
	for _, step := range []struct {
		secrets [][]byte
		ok      bool
	}{{[][]byte{secret}, true}, {[][]byte{otherSecret, secret}, true}, {[][]byte{otherSecret}, false}, {[][]byte{secret}, true}} {
		if err := v.SetKeys(step.secrets, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := followed(); (err == nil) != step.ok {
			t.Errorf("Follow with secrets %s: got error %v, want accepted=%t", step.secrets, err, step.ok)
		}
		for range 2 {
			if _, err := c.Verify([]byte(credential)); (err == nil) != step.ok {
				t.Errorf("Verify with secrets %s: got error %v, want accepted=%t", step.secrets, err, step.ok)
			}
		}
	}
}

func BenchmarkCache(b *testing.B) {
	c, _ := newCache(b)
	credential := mintForAnHour()
	b.ReportAllocs()
	for b.Loop() {
		if _, err := c.Verify([]byte(credential)); err != nil {
			b.Fatal(err)
		}
	}
}
