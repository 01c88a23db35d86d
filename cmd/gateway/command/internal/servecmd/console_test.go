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
	const password = "4kP0qZb+Yw1mXo7RrT9aUc3L"
	project, secret := uuid.New(), strings.Repeat("k", auth.MinSecretBytes)
	g := clitest.StartGateway(t, map[string]string{
		"GATEWAY_ADMIN_PASSWORD": password,
		"GATEWAY_POLICY_FILE":    clitest.WritePolicy(t, "default: {locks_per_minute: 1}"), // the acquire uses up this limit
	})
	mint := func(kind auth.Kind, project uuid.UUID) string {
		grant := auth.Grant{Kind: kind, Project: project, KeyID: "operator", Permissions: []string{"locks.manage"}, IssuedAt: time.Now()}
		key, err := auth.Mint([]byte(secret), grant)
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
		request.SetBasicAuth("admin", password)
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

func TestConsole_DoesNotTakeAPastedKeyForAClients(t *testing.T) {
	project, secret := uuid.New(), strings.Repeat("k", auth.MinSecretBytes)
	g := clitest.StartGateway(t, map[string]string{
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "projects: {"+project.String()+": {revoked_keys: [leaked]}}"),
	})
	send := func(method, path, form string) *httptest.ResponseRecorder {
		request := httptest.NewRequestWithContext(t.Context(), method, "http://localhost"+path, strings.NewReader(form))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		response := httptest.NewRecorder()
		g.Admin().ServeHTTP(response, request)
		return response
	}

	issued := time.Now().Add(-time.Hour)
	for keyID, expiry := range map[string]time.Time{"expired": issued.Add(time.Minute), "leaked": {}} {
		key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: keyID, IssuedAt: issued, ExpiresAt: expiry})
		if err != nil {
			t.Fatal(err)
		}
		if got := send(http.MethodPost, "/projects/"+project.String()+"/locks/a/free", "fencing_token=1&credential="+key); got.Code != http.StatusUnauthorized {
			t.Fatalf("freeing a lock with the %s key: got status %d, want 401", keyID, got.Code)
		}
	}

	for path, unwanted := range map[string]string{"/": "still being sent", "/keys": `"last_used":"`} {
		if got := send(http.MethodGet, path, ""); got.Code != http.StatusOK || strings.Contains(got.Body.String(), unwanted) {
			t.Errorf("GET %s: got status %d, want 200 without %q:\n%s", path, got.Code, unwanted, got.Body)
		}
	}
}
