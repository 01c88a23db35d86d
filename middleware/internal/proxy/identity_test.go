package proxy_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
)

var identityHeaders = []string{protocol.HeaderProjectID, protocol.HeaderRole, protocol.HeaderKeyID, protocol.HeaderUserID}

var restrictionHeaders = []string{protocol.HeaderPermissions, protocol.HeaderExpires, protocol.HeaderSuspended, protocol.HeaderIssuer}

// spoofedHeaders returns header lines that claim an identity, using spellings that some upstreams treat as the real
// header name.
func spoofedHeaders() []string {
	var lines []string
	for _, name := range slices.Concat(identityHeaders, restrictionHeaders) {
		for _, spelling := range []string{
			name, strings.ToLower(name), strings.ToUpper(name), strings.ReplaceAll(name, "-", "_"), strings.ReplaceAll(name, "-", "."),
			strings.ToUpper(strings.ReplaceAll(name, "-", "_")), strings.Replace(name, "-", "_", 1), strings.Replace(name, "-", ".", 2),
			"x-VOLCANO_" + strings.ToLower(name[len("x-volcano-"):]), strings.ReplaceAll(name, "-", ""), strings.ReplaceAll(name, "-", "--"),
			strings.ReplaceAll(name, "-", "~"), name + "_", "_" + name,
		} {
			lines = append(lines, spelling+": spoofed")
		}
	}
	return lines
}

func TestIdentity_ComesOnlyFromTheCredential(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	user := newCredential(t, auth.Grant{Kind: auth.AuthUser, Project: project, KeyID: "key_1", UserID: "user ü"})
	service := newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	platformToken := strings.Repeat("0123abcd", 8)
	platformJWT := newCredential(t, auth.Grant{Kind: auth.Platform, Project: uuid.New(), KeyID: "k"})
	userID := func(id string) string { return newCredential(t, auth.Grant{Kind: auth.AuthUser, UserID: id}) }

	var (
		isUser       = []string{project.String(), "authenticated", "key_1", "user ü"}
		isService    = []string{project.String(), "service_role", "", ""}
		anonymous    = []string{"", "", "", ""}
		unauthorized []string
	)
	upstream, heads := startRecorder(t)
	for name, c := range map[string]struct {
		mode, credential string
		want             []string // identity headers
	}{
		"optional: user":                       {configs.ProxyAuthOptional, user, isUser},
		"optional: service-role key":           {configs.ProxyAuthOptional, service, isService},
		"optional: no credential":              {configs.ProxyAuthOptional, "", anonymous},
		"optional: platform token":             {configs.ProxyAuthOptional, platformToken, anonymous},
		"optional: platform JWT for a project": {configs.ProxyAuthOptional, platformJWT, anonymous},
		"optional: invalid":                    {configs.ProxyAuthOptional, user + "x", unauthorized},
		"optional: user id with a line break":  {configs.ProxyAuthOptional, userID("a\r\nX: y"), unauthorized},
		"optional: user id with a final space": {configs.ProxyAuthOptional, userID("admin "), unauthorized},
		"optional: key id with a line break":   {configs.ProxyAuthOptional, newCredential(t, auth.Grant{Kind: auth.Anon, KeyID: "a\nb"}), unauthorized},
		"required: user":                       {configs.ProxyAuthRequired, user, isUser},
		"required: no credential":              {configs.ProxyAuthRequired, "", unauthorized},
		"required: platform token":             {configs.ProxyAuthRequired, platformToken, unauthorized},
		"required: platform JWT for a project": {configs.ProxyAuthRequired, platformJWT, unauthorized},
		"required: invalid":                    {configs.ProxyAuthRequired, "abc", unauthorized},
		"off: user":                            {configs.ProxyAuthOff, user, anonymous},
		"off: invalid":                         {configs.ProxyAuthOff, "abc", anonymous},
	} {
		t.Run(name, func(t *testing.T) {
			g := startGateway(t, upstream, func(s *configs.Settings) { s.ProxyAuth = c.mode })
			lines := append(spoofedHeaders(), "Connection: close, "+strings.Join(append(identityHeaders, "Authorization"), ", "))
			if c.credential != "" {
				lines = append(lines, "Authorization: Bearer "+c.credential)
			}
			response := g.get("/a", lines...)
			if c.want == nil {
				if response.StatusCode != http.StatusUnauthorized || response.errorResponse().Code != protocol.CodeUnauthorized || response.Header.Get("WWW-Authenticate") != "Bearer" || len(heads) > 0 {
					t.Errorf("got status %d and body %s with %d requests forwarded, want a 401 with a Bearer challenge and none forwarded", response.StatusCode, response.body, len(heads))
				}
				return
			}
			head := receive(t, heads, "the request")
			_, headers := parseHead(head)
			for i, name := range identityHeaders {
				if got := headers[strings.ToLower(name)]; strings.Join(got, "|") != c.want[i] {
					t.Errorf("header %s: got %q, want %q", name, got, c.want[i])
				}
			}
			if strings.Contains(head, "spoofed") {
				t.Errorf("a spoofed header was forwarded:\n%s", head)
			}
			if got := headers["authorization"]; c.credential != "" && (len(got) != 1 || got[0] != "Bearer "+c.credential) {
				t.Errorf("the upstream got Authorization %q, want the client's credential unchanged", got)
			}
		})
	}
}

func TestIdentity_ForwardsCallerRestrictions(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g, suspended := startGateway(t, upstream), uuid.New()
	g.setPolicy("projects: {%s: {suspended: partly}}", suspended)
	for want, grant := range map[string]auth.Grant{ // values are in the order of restrictionHeaders
		"[[*] [] [] []]":                           {Kind: auth.ServiceRole},
		"[[] [] [true] []]":                        {Kind: auth.Anon, Project: suspended},
		"[[locks.manage,a%2C*%20%0A%25] [] [] []]": {Kind: auth.ServiceRole, Permissions: []string{"locks.manage", "a,* \n%"}},
		"[[read] [2100-01-01T00:00:00Z] [] []]":    {Kind: auth.Anon, Permissions: []string{"read"}, ExpiresAt: time.Unix(4102444800, 0)},
	} {
		g.get("/", "Authorization: Bearer "+newCredential(t, grant))
		_, headers := parseHead(receive(t, heads, "the request"))
		var got [][]string
		for _, name := range restrictionHeaders {
			got = append(got, headers[strings.ToLower(name)])
		}
		if fmt.Sprint(got) != want {
			t.Errorf("the upstream got restriction headers %v, want %s", got, want)
		}
	}
}

func TestIdentity_OtherAuthSchemesAreLeftToTheUpstream(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	for _, c := range []struct {
		mode, authorization string
		want                int
	}{
		{configs.ProxyAuthOptional, "Basic dTpw", http.StatusOK},
		{configs.ProxyAuthOptional, "Digest username=\"u\"", http.StatusOK},
		{configs.ProxyAuthRequired, "Basic dTpw", http.StatusUnauthorized},
		{configs.ProxyAuthOptional, "bearer dTpw", http.StatusUnauthorized},
		{configs.ProxyAuthOptional, "Bearer\tdTpw", http.StatusUnauthorized},
		{configs.ProxyAuthOptional, "dTpw", http.StatusUnauthorized}, // the client forgot the Bearer prefix
		{configs.ProxyAuthOptional, "Basic dTpw\r\nAuthorization: Bearer dTpw", http.StatusUnauthorized},
	} {
		response := startGateway(t, upstream, func(s *configs.Settings) { s.ProxyAuth = c.mode }).get("/", "Authorization: "+c.authorization)
		if response.StatusCode != c.want {
			t.Errorf("auth %s, Authorization %q: got status %d, want %d", c.mode, c.authorization, response.StatusCode, c.want)
		}
		if response.StatusCode == http.StatusOK {
			_, headers := parseHead(receive(t, heads, "the request"))
			if got := strings.Join(headers["authorization"], "|"); got != c.authorization || len(headers["x-volcano-role"]) > 0 {
				t.Errorf("sent Authorization %q: the upstream got %q among headers %v, want it unchanged and no role", c.authorization, got, headers)
			}
		}
	}
}

func TestIdentity_AppliesRevocationAndSuspension(t *testing.T) {
	t.Parallel()
	project, suspended := uuid.New(), uuid.New()
	parsed, err := policy.Parse("test", []byte("projects:\n  "+project.String()+": {revoked_keys: [revoked]}\n  "+suspended.String()+": {suspended: partly}\n"))
	if err != nil {
		t.Fatal(err)
	}
	upstream, _ := startRecorder(t)
	g := startGateway(t, upstream, func(s *configs.Settings) { s.Policy = parsed })
	for name, c := range map[string]struct {
		grant auth.Grant
		want  int
	}{
		"revoked key": {auth.Grant{Kind: auth.Anon, Project: project, KeyID: "revoked"}, http.StatusUnauthorized},
		"another key": {auth.Grant{Kind: auth.Anon, Project: project, KeyID: "other"}, http.StatusOK},
		"a suspended project loses only its locks": {auth.Grant{Kind: auth.Anon, Project: suspended}, http.StatusOK},
	} {
		if response := g.get("/", "Authorization: Bearer "+newCredential(t, c.grant)); response.StatusCode != c.want {
			t.Errorf("%s: got status %d and body %s, want %d", name, response.StatusCode, response.body, c.want)
		}
	}
}
