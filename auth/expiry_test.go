package auth_test

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
)

// expiredOwner returns the owner of the expired credential that err reports, or nil.
func expiredOwner(err error) *auth.Principal {
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok {
		return refusal.Expired
	}
	return nil
}

func TestExpiry_ReportsOwnerOnlyIfCredentialIsOtherwiseValid(t *testing.T) {
	v := newVerifier(t, func(c *auth.Config) { c.Audience = "api" })
	past := fmt.Sprintf(`"jti":"k","exp":%d`, now.Unix()-1)
	payload := serviceWith(past, `"aud":"api"`)

	refused(t, v, hs256(t, payload), "expired")
	_, err := v.Verify(hs256(t, payload))
	if owner := expiredOwner(err); owner == nil || owner.KeyID != "k" || owner.Project != project {
		t.Errorf("an expired key: got owner %+v, want its key ID and project", owner)
	}

	for name, credential := range map[string]string{
		"another secret":   sign(t, jwt.SigningMethodHS256, otherSecret, hs256Header, payload),
		"another audience": hs256(t, serviceWith(past, `"aud":"other"`)),
		"an unknown role":  hs256(t, claimsOf("root", past, `"aud":"api"`)),
	} {
		if _, err := v.Verify(credential); err == nil || expiredOwner(err) != nil {
			t.Errorf("an expired key with %s: got %v with owner %+v, want a refusal with no owner", name, err, expiredOwner(err))
		}
	}
}

func TestExpiry_ReportsOwnerOfIssuerTokenOnlyIfRuleMatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, _ := (&issuer{handler: provider(login, setOf(t, "EdDSA"))}).trust(t, issuersIn("{audience: api, subjects: [u], project: PROJECT}")...)
		accepted(t, v, issuedWith(t, `"aud":"api","sub":"u"`)) // waits for the key set

		for subject, wantOwner := range map[string]bool{"u": true, "other": false} {
			token := signers()["EdDSA"].sign(t, "key-EdDSA", fmt.Sprintf(`{"iss":%q,"aud":"api","sub":%q,"exp":1}`, login, subject))
			refused(t, v, token, "expired")
			if _, err := v.Verify(token); (expiredOwner(err) != nil) != wantOwner {
				t.Errorf("expired token for subject %s: got owner %+v, want an owner: %v", subject, expiredOwner(err), wantOwner)
			}
		}
	})
}

func TestFollow_RechecksExpiredCredentialOnlyWhenKeysChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, v := newCache(t)
		followed := c.Follow([]byte(mintForAnHour()))
		if _, err := followed(); err != nil {
			t.Fatal(err)
		}

		time.Sleep(time.Hour)
		_, first := followed()
		_, second := followed()
		if expiredOwner(first) == nil || expiredOwner(second) != expiredOwner(first) {
			t.Errorf("after the expiry: got %#v and %#v, want the same refusal, with an owner", first, second)
		}

		if err := v.SetKeys([][]byte{otherSecret}, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := followed(); err == nil || expiredOwner(err) != nil {
			t.Errorf("after a new secret: got %#v, want a refusal with no owner", err)
		}
	})
}
