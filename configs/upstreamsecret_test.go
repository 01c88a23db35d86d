package configs

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

const testUpstreamSecret = "only-for-the-api-only-for-the-api"

func TestUpstreamSecret_Errors(t *testing.T) {
	const name = "GATEWAY_UPSTREAM_SECRET"
	inBase64 := base64.RawURLEncoding.EncodeToString([]byte(testUpstreamSecret))
	keySet := file(t, "jwks.json", `{"keys":[{"kty":"oct","kid":"a","k":"`+inBase64+`"}]}`)
	secrets := file(t, "secrets", testSecret+"\n"+testUpstreamSecret+"\n")

	for _, c := range []struct {
		environ map[string]string
		want    string
	}{
		{environ(name, testUpstreamSecret[:31]), "has 31 characters"},
		{environ(name, strings.Repeat(testUpstreamSecret, 32)), "use 32 to 1024"},
		{environ(name, testUpstreamSecret+"\r\nX-Other: 1"), "visible ASCII"},
		{environ(name, testUpstreamSecret+"é"), "visible ASCII"},
		{environ(name, "${THE_SECRET_THAT_ONLY_THE_API_SHOULD_GET}"), "not expanded"},
		{environ(name, testUpstreamSecret, "GATEWAY_JWT_SECRET", testUpstreamSecret), "also a signing secret"},
		{environ(name, testUpstreamSecret, "GATEWAY_JWT_SECRET", "", "GATEWAY_JWT_SECRET_FILE", secrets), "also a signing secret"},
		{environ(name, testUpstreamSecret, "GATEWAY_JWKS_FILE", keySet), "also a signing secret"},
		{environ(name, inBase64, "GATEWAY_JWKS_FILE", keySet), "also a signing secret"},
	} {
		_, err := Load(c.environ)
		if got := fmt.Sprint(err); !strings.HasPrefix(got, name) || !strings.Contains(got, c.want) || strings.Contains(got, "for-the-api") {
			t.Errorf("%.50q: got %v, want an error with %q that doesn't quote the secret", c.environ[name], err, c.want)
		}
	}
}

func TestUpstreamSecret_NeverBecomesASigningSecret(t *testing.T) {
	secrets := file(t, "secrets", testSecret)
	s, err := Load(environ("GATEWAY_UPSTREAM_SECRET", `"`+testUpstreamSecret+`"`, "GATEWAY_JWT_SECRET", "", "GATEWAY_JWT_SECRET_FILE", secrets))
	if err != nil {
		t.Fatal(err)
	}
	if shown := fmt.Sprintf("%v %+v", s.LogValue(), s); strings.Contains(shown, testUpstreamSecret) {
		t.Errorf("the settings show the secret: %s", shown)
	}

	files, err := s.FollowKeys(func([][]byte, []byte) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close() //nolint:errcheck // never fails

	write(t, secrets, testUpstreamSecret+"\n"+testSecret)
	files.Reload()
	if got := files.Status().LastError; !strings.Contains(got, "GATEWAY_UPSTREAM_SECRET") {
		t.Errorf("reloading a file with the upstream's secret gave the error %q, want one that names the setting", got)
	}
}
