package proxy_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
)

const keyOnlyPolicy = "routes: {/: {auth: %s, key_header: X-Key, key_only: %t}}"

func echoCaller(w http.ResponseWriter, r *http.Request) {
	_, _ = io.WriteString(w, "as "+r.Header.Get(protocol.HeaderKeyID)+", with "+r.Header.Get("Authorization")) //nolint:gosec // only the test reads it
}

func TestKeyOnly_LeavesAuthorizationToTheAPI(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, echoCaller))
	project := uuid.New()
	g.setPolicy(`projects: {%s: {revoked_keys: [old]}}
routes:
  /: {auth: required, key_header: X-Key, key_query: key, key_only: true}
  /optional: {auth: optional, key_header: none, key_query: key, key_only: true}`, project)
	key := newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "k"})
	revoked := newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "old"})
	other := newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "other"})
	valid := "Authorization: Bearer " + other

	for name, c := range map[string]struct {
		target  string
		headers []string
		status  int
		text    string
	}{
		"the API's token":       {"/", []string{"X-Key: " + key, "Authorization: Bearer own"}, 200, "as k, with Bearer own"},
		"without a scheme":      {"/?key=" + key, []string{"Authorization: own"}, 200, "as k, with own"},
		"a valid token":         {"/", []string{"X-Key: " + key, valid}, 200, "as k,"},
		"a revoked key":         {"/", []string{"X-Key: " + revoked, valid}, 401, "revoked"},
		"no key":                {"/", []string{valid}, 401, "send your API key in the X-Key header or in the 'key' query parameter."},
		"a browser's parameter": {"/?access_token=" + other, []string{"Accept: text/event-stream"}, 401, "missing"},
		"anonymous":             {"/optional", []string{valid}, 200, "as , with Bearer"},
		"a fence without a key": {"/optional", []string{valid, "X-Volcano-Fence: job=1"}, 401, "send your API key in the 'key' query parameter."},
	} {
		got := g.get(c.target, c.headers...)
		if got.StatusCode != c.status || !strings.Contains(got.body, c.text) {
			t.Errorf("%s: got %d %s, want %d with %q", name, got.StatusCode, got.body, c.status, c.text)
		}

		challenges := got.Header.Values("WWW-Authenticate")
		if c.status == http.StatusUnauthorized && !slices.Equal(challenges, []string{`ApiKey realm="api"`}) {
			t.Errorf("%s: WWW-Authenticate is %q, want only ApiKey", name, challenges)
		}
	}
}

func TestKeyOnly_AppliesToQueuedRequests(t *testing.T) {
	t.Parallel()
	credential := newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "k"})
	key := "X-Key: " + credential
	const own = "Authorization: Bearer own"

	for name, c := range map[string]struct {
		auth          string
		before, after bool
		headers       []string
		status        int
	}{
		"stays":              {"required", true, true, []string{key, own}, 200},
		"added":              {"required", false, true, []string{"Authorization: Bearer " + credential}, 401},
		"removed":            {"required", true, false, []string{key, own}, 401},
		"removed, anonymous": {"optional", true, false, []string{own}, 401},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBusyGateway(t, echoCaller, withCapacityOfOne)
			g.setPolicy(keyOnlyPolicy, c.auth, c.before)
			waiter := g.queue(requestText("GET /", c.headers...))

			g.setPolicy(keyOnlyPolicy, c.auth, c.after)
			g.free()
			if got := waiter.read(http.MethodGet); got.StatusCode != c.status {
				t.Errorf("after the wait, got %d %s, want %d", got.StatusCode, got.body, c.status)
			}
		})
	}
}

func TestKeyOnly_EndsOnlyAffectedStreams(t *testing.T) {
	t.Parallel()
	upstream, _ := startWebSocketUpstream(t)
	g, project := startGateway(t, upstream), uuid.New()
	key := newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"})
	closeFrame := func(reason string) string { return fmt.Sprintf("\x88%c\x03\xf0%s", 2+len(reason), reason) }

	g.setPolicy(keyOnlyPolicy, "required", false)
	inHeader := g.openWebSocket("X-Key: " + key)
	asBearer := g.openWebSocket("Authorization: Bearer " + key)

	g.setPolicy(keyOnlyPolicy, "required", true)
	besideToken := g.openWebSocket("X-Key: " + key + "\r\nAuthorization: Bearer own")
	asBearer.want(closeFrame("route reads another credential"))

	g.setPolicy(keyOnlyPolicy+"\nprojects: {%s: {revoked_keys: [k]}}", "required", true, project)
	inHeader.want(closeFrame("key revoked"))
	besideToken.want(closeFrame("key revoked"))
}
