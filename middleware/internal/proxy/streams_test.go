package proxy_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

const event = "data: hello\n\n"

// serveEvents sends one event at /events, and keeps the stream open.
func serveEvents(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/events" {
		w.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
		_, _ = io.WriteString(w, event)
		flush(w)
		<-r.Context().Done()
	}
}

// openEvents opens an event stream, reads its first event and returns the rest of the body.
func (g *gateway) openEvents(method, header string) io.Reader {
	g.t.Helper()
	client := g.connect()
	client.write(method + " /events HTTP/1.1\r\nHost: x\r\n" + header + "\r\n\r\n")
	r, err := http.ReadResponse(client.r, nil)
	if err == nil {
		_, err = io.ReadFull(r.Body, make([]byte, len(event)))
	}
	if err != nil || r.StatusCode != http.StatusOK {
		g.t.Fatalf("opening an event stream: got response %v and error %v, want 200 and an event", r, err)
	}
	return r.Body
}

func TestEventStream_UsesSeparateSlots(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents), func(s *configs.Settings) {
		s.UpstreamMaxConns, s.UpstreamMaxWebSockets = 1, 2
	})
	g.setPolicy("routes: {/brief: {timeout: %v}}", shortTimeout) // on a busy machine, the other requests may take longer
	g.openEvents("GET", "Accept: text/event-stream")
	g.openEvents("GET", "Accept: */*")

	const setting = "GATEWAY_UPSTREAM_MAX_WEBSOCKETS"
	if r := g.get("/brief", "Accept: text/event-stream"); r.StatusCode != http.StatusGatewayTimeout || !strings.Contains(r.body, setting) {
		t.Errorf("a stream over the limit got %d %s, want a 504 that names %s", r.StatusCode, r.body, setting)
	}
	g.wantShortage("a stream over the limit timed out", setting)

	g.get("/events").want(t, "an unannounced stream over the limit", "502")
	g.get("/").want(t, "an ordinary request", "")
	if slots := g.proxy.Slots()["event_stream"](); slots.Used != 2 || slots.Failed != 2 {
		t.Errorf("event stream slots: got %+v, want 2 used and 2 failed", slots)
	}
}

// MCP clients keep a subscription open, and also accept an event stream in response to every POST.
func TestEventStream_POSTDoesNotWaitForSubscriptionSlots(t *testing.T) {
	t.Parallel()
	const accept = "Accept: application/json, text/event-stream"
	g := startGateway(t, startUpstream(t, serveEvents), func(s *configs.Settings) { s.UpstreamMaxWebSockets = 1 })
	g.openEvents("GET", accept)

	g.do(requestText("POST /", accept)).want(t, "a POST that gets no stream", "")
	g.openEvents("POST", accept)
	g.wantSlots("a subscription and a streamed response are open", map[string]int{"event_stream": 1, "answer": 1, "request": 0})
}

func TestEventStream_UnannouncedStreamKeepsRequestSlotIfStreamSlotsAreFull(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents), func(s *configs.Settings) { s.UpstreamMaxWebSockets = 1 })

	g.openEvents("POST", "Accept: */*")
	g.wantSlots("one streamed response is open", map[string]int{"event_stream": 0, "answer": 1, "request": 0})
	g.wantShortage("one streamed response is open", "")

	g.openEvents("POST", "Accept: */*")
	g.wantSlots("two streamed responses are open", map[string]int{"event_stream": 0, "answer": 1, "request": 1})
	g.wantShortage("two streamed responses are open", "streamed responses (the limit is 1,")
}

// Abandoned exchanges may hold a quarter of each kind of slot: here, one request slot and two streamed-response slots.
func TestEventStream_AbandonedStreamCountsAgainstStreamSlots(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t, withMaxConns(4), func(s *configs.Settings) { s.UpstreamMaxWebSockets = 8 })
	abandon := func() *call {
		c := g.call()
		c.api.write("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n")
		readHead(c.customer.r)
		c.leave()
		return c
	}

	first, second := abandon(), abandon()
	g.awaitAbandoned(2)
	abandon().wantEvents("beyond the limit", "forward 200: 0", "stream 200 by client: 100 estimated")

	for _, c := range []*call{first, second} {
		c.api.write(chunk(usageOf(7)) + lastChunk)
		c.wantEvents("within the limit", "forward 200: 0", "stream 200 by client: 7")
	}
	g.awaitAbandoned(0)
}

// wantShortage checks that there is exactly one slot warning and that it contains text. If text is empty, it expects none.
func (g *gateway) wantShortage(when, text string) {
	g.t.Helper()
	got := g.proxy.Warnings()
	if len(got) != min(1, len(text)) || !strings.Contains(strings.Join(got, ""), text) {
		g.t.Errorf("%s: the warnings are %q, want %q", when, got, text)
	}
}

// wantSlots checks how many slots of each kind are in use, and that no request has failed to get one.
func (g *gateway) wantSlots(when string, used map[string]int) {
	g.t.Helper()
	for kind, want := range used {
		if got := g.proxy.Slots()[kind](); got.Used != want || got.Failed != 0 {
			g.t.Errorf("%s: got %d %s slots in use and %d failed requests, want %d and 0", when, got.Used, kind, got.Failed, want)
		}
	}
}

func TestEventStream_EndsOnRevocationAndShutdown(t *testing.T) {
	t.Parallel()
	g, project := startGateway(t, startUpstream(t, serveEvents)), uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon, Project: project, KeyID: "k"})
	subscription, result, anonymous := g.openEvents("GET", key), g.openEvents("POST", key), g.openEvents("GET", "Accept: */*")
	g.setPolicy("projects: {%s: {revoked_keys: [k]}}", project)
	if _, err := io.ReadAll(subscription); err != nil {
		t.Errorf("GET stream after revocation: got error %v, want a normal end", err)
	}
	if _, err := io.ReadAll(result); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("POST stream after revocation: got error %v, want a visibly incomplete body", err)
	}
	testkit.Eventually(t, "one stream stays open", func() bool { return g.proxy.Slots()["event_stream"]().Used == 1 })
	go g.proxy.Drain(t.Context())
	if _, err := io.ReadAll(anonymous); err != nil {
		t.Errorf("at shutdown: %v, want a normal end", err)
	}
}

// startIssuer starts the issuer "login", which serves its key set at /keys. It returns the URL and a token for user "u".
func startIssuer(t *testing.T) (keys, token string) {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(nil) // never fails
	keys = startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/keys" {
			fmt.Fprintf(w, `{"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`, base64.RawURLEncoding.EncodeToString(public))
		}
	})

	token, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{"iss": "login", "aud": "api", "sub": "u", "exp": time.Now().Unix() + 3600}).SignedString(private)
	if err != nil {
		t.Fatal(err)
	}
	return keys, token
}

func TestStreams_EndWhenNoLongerAdmitted(t *testing.T) {
	t.Parallel()
	keys, token := startIssuer(t)
	user, anon := "Authorization: Bearer "+token, "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.Anon})
	cases := []struct{ header, replace, with, reason string }{
		{header: user, replace: "issuers:", with: "x-removed:", reason: "credential no longer accepted"},
		{header: user, replace: "[u]", with: "[other]", reason: "credential no longer accepted"},
		{header: user, replace: "authenticated", with: "anonymous", reason: "role or project changed"},
		{header: user, replace: "optional", with: "service_role", reason: "service-role key required"},
		{header: user, replace: "[read, write]", with: "[read]", reason: "permission withdrawn"},
		{header: user, replace: "[read, write]", with: "[read, write, more]"},
		{header: user, replace: "optional", with: "deny", reason: "route no longer admits the caller"},
		{header: user, replace: "optional", with: "{roles: [anon]}", reason: "route no longer admits the caller"},
		{
			header: user, replace: "optional", with: "{roles: [authenticated], projects: []}",
			reason: "route no longer admits the caller",
		},
		{
			header: user, replace: "optional", with: "{roles: [authenticated], permissions: [a]}",
			reason: "route no longer admits the caller",
		},
		{header: user, replace: "optional", with: "{roles: [authenticated]}"},
		{header: "Accept: */*", replace: "optional", with: "deny", reason: "route no longer admits the caller"},
		{header: user, replace: "{/:", with: "{/other:", reason: "path no longer forwarded"},
		{header: user, replace: "optional", with: "required"},
		{header: user, replace: "/keys", with: "/unavailable"},
		{header: anon, reason: "credential no longer accepted"}, // the signing secret is replaced below
		{header: "Accept: */*", replace: "optional", with: "required", reason: "credential required"},
	}
	sockets := make([]*client, len(cases))
	for i, c := range cases {
		upstream, _ := startWebSocketUpstream(t)
		g := startGateway(t, "")
		before := fmt.Sprintf("routes: {/: {upstream: %q, auth: optional}}\n", upstream) +
			fmt.Sprintf("issuers: {login: {jwks_url: '%s/keys', audience: api, project: %s, role: authenticated, subjects: [u], permissions: [read, write]}}", keys, uuid.New())
		g.setPolicy("%s", before)
		testkit.Eventually(t, "the keys are fetched", func() bool { return g.issuers.Status()["login"].Keys > 0 })
		sockets[i] = g.openWebSocket(c.header)
		g.setPolicy("%s", strings.Replace(before, c.replace, c.with, 1))
		if err := g.verifier.SetKeys([][]byte{bytes.ToUpper(secret)}, nil); err != nil {
			t.Fatal(err)
		}
	}
	for i, c := range slices.Backward(cases) { // once the last socket has closed, the others have been checked too
		if c.reason == "" {
			sockets[i].wantEcho("still open")
		} else {
			sockets[i].want(fmt.Sprintf("\x88%c\x03\xf0%s", 2+len(c.reason), c.reason))
		}
	}
}
