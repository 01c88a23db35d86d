package servecmd_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestConsole_FreesExactlyOneLease(t *testing.T) {
	project, secret := uuid.New(), strings.Repeat("k", auth.MinSecretBytes)
	g := clitest.StartGateway(t, map[string]string{
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "default: {locks_per_minute: 1}"), // the acquire uses up this limit
	})
	mint := func(kind auth.Kind, project uuid.UUID) string {
		key, err := auth.Mint([]byte(secret), auth.Grant{Kind: kind, Project: project, KeyID: "operator", IssuedAt: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	key := mint(auth.ServiceRole, project)
	response, body := g.Send("POST /locks/a:b/lease HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nX-Volcano-Lock-Token: %s\r\nContent-Length: 20\r\n\r\n"+
		`{"ttl_seconds":3600}`, key, uuid.NewString())
	if response.StatusCode != http.StatusCreated {
		t.Fatalf("acquire: got %d %s, want 201", response.StatusCode, body)
	}
	token := strings.Trim(response.Header.Get("ETag"), `"`)

	for _, c := range []struct {
		name, key, token string
		status           int
		text             string
	}{
		{"invalid key", "sk-x", token, http.StatusUnauthorized, "Not accepted"},
		{"a key with a line break", "sk-x\r\nX: y", token, http.StatusUnauthorized, "Not accepted"},
		{"anon key", mint(auth.Anon, project), token, http.StatusForbidden, "service-role key"},
		{"key of another project", mint(auth.ServiceRole, uuid.New()), token, http.StatusForbidden, "another project"},
		{"earlier lease", key, "1", http.StatusPreconditionFailed, "nothing was freed"},
		{"current lease", key, token, http.StatusSeeOther, ""},
		{"again", key, token, http.StatusSeeOther, ""}, // confirms the first submission
	} {
		form := url.Values{"credential": {c.key}, "fencing_token": {c.token}}.Encode()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost,
			"http://localhost/projects/"+project.String()+"/locks/a:b/free", strings.NewReader(form))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.RemoteAddr = "10.0.0.7:1234"
		response := httptest.NewRecorder()
		g.Admin().ServeHTTP(response, request)
		if response.Code != c.status || !strings.Contains(response.Body.String(), c.text) {
			t.Errorf("freeing the lock (%s): got status %d, want %d and %q:\n%s", c.name, response.Code, c.status, c.text, response.Body)
		}
	}
	g.ShutDown()
	audit := g.Audit.String()
	for _, part := range []string{`"operation":"force_release"`, `"key_id":"operator"`, `"status":204`, `"client":"10.0.0.7"`} {
		if !strings.Contains(audit, part) {
			t.Errorf("the audit log doesn't contain %s:\n%s", part, audit)
		}
	}
}
