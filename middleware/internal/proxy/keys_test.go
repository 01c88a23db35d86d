package proxy_test

import (
	"encoding/base64"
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

func basic(login string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(login))
}

func TestKeys_AreReadFromWhereTheRouteSpecifies(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "as "+r.Header.Get(protocol.HeaderKeyID)+".") //nolint:gosec // only the test reads it
	}))
	g.setPolicy(`routes:
  /token: {key_scheme: Token, key_header: X-Key, key_query: api_key}
  /basic: {key_scheme: Basic}
  /bare: {key_scheme: none}
  /stream: {key_query: access_token}
  /required: {auth: required, key_scheme: Token, key_header: X-Key, key_query: api_key}
  /header: {auth: required, key_header: X-Key}
  /off: {auth: off, key_scheme: Token, key_query: api_key}`)
	a := newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "a"})
	b := newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "b"})
	const events = "Accept: text/event-stream"

	for name, c := range map[string]struct {
		target, headers string
		status          int
		text            string
	}{
		"scheme":                 {"/token", "Authorization: Token " + a, 200, "as a."},
		"scheme in another case": {"/token", "Authorization: TOKEN   " + a, 200, "as a."},
		"Bearer counts too":      {"/token", "Authorization: Bearer " + a, 200, "as a."},
		"another scheme":         {"/token", "Authorization: Tokens " + a, 200, "as ."},
		"another route":          {"/other?api_key=" + a, "Authorization: Token " + a, 200, "as ."},
		"wrong key":              {"/token?api_key=" + a, "Authorization: Token wrong", 401, "Not accepted"},
		"scheme alone":           {"/token", "Authorization: Token", 401, "Authorization: Token YOUR_KEY"},
		"two headers":            {"/token", "Authorization: Token " + a + "\r\nAuthorization: Token " + a, 401, "more than one"},

		"Basic":                   {"/basic", basic(a + ":"), 200, "as a."},
		"Basic with a password":   {"/basic", basic(a + ":x:" + b), 200, "as a."},
		"Basic without a colon":   {"/basic", basic(a), 200, "as a."},
		"Basic without a user":    {"/basic", basic(":" + a), 200, "as a."},
		"Basic without a key":     {"/basic", basic(":short"), 401, "Send your key as the username"},
		"Basic with a short user": {"/basic", basic("fifteen-letters:" + a), 200, "as a."},
		"Basic, platform token":   {"/basic", basic("pk-1:" + a), 200, "as ."},
		"Basic with a wrong key":  {"/basic", basic("sixteen--letters:" + a), 401, "Not accepted"},
		"Basic isn't base64":      {"/basic", basic(a+":") + "!", 401, "base64"},

		"bare":                {"/bare", "Authorization: " + a, 200, "as a."},
		"bare, after Bearer":  {"/bare", "Authorization: Bearer " + a, 200, "as a."},
		"none isn't a scheme": {"/bare", "Authorization: none " + a, 200, "as ."},
		"bare and wrong":      {"/bare", "Authorization: wrong", 401, "Not accepted"},
		"bare and empty":      {"/bare", "Authorization: ", 200, "as ."},

		"empty":                 {"/other", "Authorization:", 200, "as ."},
		"only white space":      {"/other", "Authorization: \t ", 200, "as ."},
		"empty but required":    {"/required", "Authorization:", 401, "is missing"},
		"empty, key elsewhere":  {"/required", "Authorization:\r\nX-Key: " + a, 200, "as a."},
		"empty, wrong key":      {"/token?api_key=wrong", "Authorization:", 401, "Not accepted"},
		"empty, then a second":  {"/other", "Authorization:\r\nAuthorization: Bearer " + a, 401, "more than one"},
		"Bearer with no secret": {"/other", "Authorization: Bearer ", 401, "must have the format 'Bearer KEY'"},

		"query":                   {"/token?x=1&api_key=" + a + "&y", "", 200, "as a."},
		"query with escapes":      {"/token?api%5Fkey=" + strings.ReplaceAll(a, ".", "%2E"), "", 200, "as a."},
		"query with another name": {"/token?API_KEY=" + a + "&my_api_key=" + a, "", 200, "as ."},
		"empty parameter":         {"/token?api_key=", "", 200, "as ."},
		"wrong key in the query":  {"/token?api_key=wrong", "", 401, "Not accepted"},
		"repeated parameter":      {"/token?api_key=" + a + "&api%5fkey=" + a, "", 200, "as a."},
		"different parameters":    {"/token?api_key=" + a + "&api_key=" + a + "&api%5fkey=" + b, "", 401, "'api_key' query parameter appears more than once"},
		"a stream's wrong key":    {"/stream?access_token=wrong", events, 401, "Not accepted"},
		"a browser's parameter":   {"/token?access_token=" + a, events, 200, "as a."},

		"scheme before header":   {"/token?api_key=" + b, "X-Key: " + b + "\r\nAuthorization: Token " + a, 200, "as a."},
		"header before query":    {"/token?api_key=" + b, "X-Key: " + a, 200, "as a."},
		"empty header":           {"/token?api_key=" + b, "X-Key: \r\n" + basic("for:the API"), 200, "as b."},
		"missing":                {"/required", "", 401, "'Authorization: Token YOUR_KEY' or in the X-Key header or in the 'api_key' query parameter"},
		"missing header":         {"/header", "", 401, "'Authorization: Bearer YOUR_KEY' or in the X-Key header."},
		"not read with auth off": {"/off?api_key=wrong", "Authorization: Token wrong", 200, "as ."},
	} {
		got := g.get(c.target, strings.TrimSuffix("X-Test: 1\r\n"+c.headers, "\r\n"))
		if got.StatusCode != c.status || !strings.Contains(got.body, c.text) || strings.Contains(got.body, a) {
			t.Errorf("%s: got %d %s, want %d with %q", name, got.StatusCode, got.body, c.status, c.text)
		}
	}
}

func TestKeys_ReachTheUpstreamUnchanged(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)
	g.setPolicy("routes: {/: {auth: required, key_scheme: Basic, key_query: key}}")
	key := newCredential(t, auth.Grant{Kind: auth.ServiceRole})

	target := "/a?b=%20+&key=" + strings.ReplaceAll(key, ".", "%2e")
	g.get(target)
	if line, _ := parseHead(receive(t, heads, "the request")); line != "GET "+target+" HTTP/1.1" {
		t.Errorf("the upstream got %s, want the target %s", line, target)
	}

	g.get("/", basic(key+":x"))
	if head := receive(t, heads, "the request"); !strings.Contains(head, basic(key+":x")+"\r\n") {
		t.Errorf("the upstream got this head, want the client's Authorization in it:\n%s", head)
	}
}

func TestKeys_ChallengeIncludesTheRouteScheme(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	g.setPolicy(`routes:
  /basic: {auth: required, key_scheme: Basic}
  /token: {auth: optional, key_scheme: Token}
  /bare: {auth: required, key_scheme: none}
  /admin: {auth: service_role, key_scheme: Token}`)
	anon := "Authorization: Token " + newCredential(t, auth.Grant{Kind: auth.Anon})

	for _, c := range []struct {
		path, header string
		want         []string
	}{
		{"/basic", "Accept: */*", []string{`Basic realm="api"`, "Bearer"}},
		{"/token", "Authorization: Token wrong", []string{`Token realm="api"`, "Bearer"}},
		{"/bare", "Accept: */*", []string{"Bearer"}},
		{"/token", anon, nil}, // the API's own 401
		{"/admin", anon, nil}, // a 403
	} {
		if got := g.get(c.path, c.header).Header.Values("WWW-Authenticate"); !slices.Equal(got, c.want) {
			t.Errorf("%s with %.20s: WWW-Authenticate is %q, want %q", c.path, c.header, got, c.want)
		}
	}
}

func TestKeys_RevocationEndsTheirWebSockets(t *testing.T) {
	t.Parallel()
	upstream, _ := startWebSocketUpstream(t)
	g, project := startGateway(t, upstream), uuid.New()
	key := newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"})
	const routes = "routes: {/: {auth: required, key_scheme: Basic, key_query: key}}\n"
	g.setPolicy(routes)

	inQuery := g.connect()
	inQuery.write(strings.Replace(webSocketRequest, " HTTP/1.1", "?key="+key+" HTTP/1.1", 1))
	inQuery.wantWebSocket()
	sockets := []*client{inQuery, g.openWebSocket(basic(key + ":"))}
	g.get("/?key=" + strings.Repeat("x", len(key))) // reuses the buffer that the first key was decoded into

	g.setPolicy(routes+"projects: {%s: {revoked_keys: [k]}}", project)
	for _, socket := range sockets {
		const reason = "key revoked"
		socket.want(fmt.Sprintf("\x88%c\x03\xf0%s", 2+len(reason), reason))
	}
}
