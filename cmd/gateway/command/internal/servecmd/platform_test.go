package servecmd_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit"
)

// platform is a gateway configured from the "Your own platform" recipe in docs/issuers.md.
type platform struct {
	*clitest.Gateway
	recipe     string
	environ    map[string]string
	signingKey ed25519.PrivateKey
}

func startPlatform(t *testing.T) *platform {
	t.Helper()
	page, err := os.ReadFile("../../../../../docs/issuers.md")
	if err != nil {
		t.Fatal(err)
	}
	recipe := regexp.MustCompile("(?s)## Your own platform.*?```ini(.*?)```.*?```yaml(.*?)```.*?\n## ").FindStringSubmatch(string(page))

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Volcano-Role") == "" {
			w.WriteHeader(http.StatusNoContent)
		}
	}))
	t.Cleanup(api.Close)

	environ := map[string]string{"GATEWAY_JWT_SECRET": "", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, recipe[2])}
	for line := range strings.FieldsSeq(recipe[1]) {
		name, value, _ := strings.Cut(line, "=")
		environ[name] = value
	}
	keys := newKeyServer(t)
	environ["GATEWAY_JWKS_URL"] = keys.URL

	p := &platform{recipe: recipe[0], environ: environ, signingKey: keys.publishKey(t, "key")}
	p.Gateway = clitest.StartGateway(t, environ)
	testkit.Eventually(t, "the gateway has the key set", func() bool { return p.StatusFor(p.sign(`"role": "service_role"`)) == http.StatusOK })
	return p
}

// sign returns a token with the given JSON fields plus the claims that the recipe requires in every token.
func (p *platform) sign(fields string) string {
	p.T.Helper()
	claims := jwt.MapClaims{
		"iss": p.environ["GATEWAY_JWT_ISSUER"], "aud": p.environ["GATEWAY_JWT_AUDIENCE"],
		"project_id": uuid.NewString(), "exp": time.Now().Add(time.Hour).Unix(),
	}
	if err := json.Unmarshal([]byte("{"+fields+"}"), &claims); err != nil {
		p.T.Fatal(err)
	}
	return signEdDSA(p.T, p.signingKey, "key", claims)
}

func TestPlatform_TokenAccessMatchesTheManual(t *testing.T) {
	p := startPlatform(t)
	var table [][]string
	for _, row := range regexp.MustCompile(`(?m)^\| (\w.*) \|$`).FindAllStringSubmatch(p.recipe, -1) {
		table = append(table, strings.Split(strings.ReplaceAll(row[1], "`", ""), " | "))
	}
	if len(table) != 5 {
		t.Fatalf("the recipe has the table %q, want a heading and four kinds of token", table)
	}

	asStatus := strings.NewReplacer("allowed", "200", "unchecked", "204")
	for _, row := range table[1:] {
		for i, path := range table[0][2:] {
			response, body := p.Send("GET %s HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\n\r\n", path, p.sign(row[1]))
			if want := asStatus.Replace(row[2+i]); fmt.Sprint(response.StatusCode) != want {
				t.Errorf("the %s at %s got %d %s, want %s", row[0], path, response.StatusCode, body, want)
			}
		}
	}
}
