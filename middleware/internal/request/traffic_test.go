package request_test

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func routeWith(fields string) string {
	return `routes: {/orders: {upstream: "http://127.0.0.1:1", ` + fields + "}}\n"
}

var oneRoute = routeWith("")

// The only customer sends one request per second for two minutes. The first minute is healthy, and each case changes
// something for the second.
func TestStatus_ReportsOnlyFaultsThatAffectCustomers(t *testing.T) {
	ok := respondWith(http.StatusOK)
	ownError := func(status int, code string) api {
		return func(r *request.Record) int {
			r.SetErrorResponse(&request.ErrorResponse{Status: status, Code: code, Text: "An error."})
			return status
		}
	}

	byHook := func(status int, code string) api {
		return func(r *request.Record) int {
			r.SetHookError(&hooks.Error{Status: status, Code: code, Text: "Hello, Ada.", Summary: "A summary."})
			return status
		}
	}

	failsBehindAGateway := func(r *request.Record) int { // that gateway reports the failure
		r.IsGuarded = true
		r.Stamp.Project = r.Caller.Project
		return http.StatusInternalServerError
	}

	sent := 0
	// cached serves every fifth request. The other requests hang until their clients disconnect after the given time.
	cached := func(patience time.Duration) api {
		return func(r *request.Record) int {
			if sent++; sent%5 == 0 {
				return http.StatusOK
			}
			r.Time = r.Time.Add(-patience)
			return eventcode.StatusClientLeft
		}
	}

	for name, c := range map[string]struct {
		kind    auth.Kind     // the default is a service key
		expires time.Duration // 0 means never
		policy  string        // added to the policy in the second minute
		secret  string        // if set, the gateway restarts with this letter as its secret
		route   string        // the route's extra fields in the second minute
		api     api           // the API's behavior in the second minute
		path    string        // the request path in the second minute
		want    string        // part of the problem; empty if there is none
	}{
		"wrong secret":        {secret: "w", want: `the only active project mostly get 401 "Not accepted: the credential's signature is invalid."`},
		"no route":            {path: "/gone", want: "the gateway's own 404"},
		"the API refuses":     {api: respondWith(http.StatusForbidden), want: "a 403 from the API. If this is normal for a route, set alarm: false on it"},
		"the API fails":       {api: respondWith(http.StatusInternalServerError), want: "responded with 500. If this is normal for the route, set alarm: false on it"},
		"misdirected":         {api: respondWith(http.StatusMisdirectedRequest), want: "set GATEWAY_PROXY_HOST=rewrite"},
		"most hang":           {api: cached(eventcode.LongWait), want: "(499). If this is normal for the route, set alarm: false on it"},
		"exempt, closed":      {route: "alarm: false, auth: {roles: anon}", want: "are being refused"},
		"exempt, fails":       {route: "alarm: false", api: respondWith(http.StatusServiceUnavailable)},
		"exempt, hangs":       {route: "alarm: false", api: cached(eventcode.LongWait)},
		"exempt, refuses":     {route: "alarm: false", api: respondWith(http.StatusUnauthorized)},
		"the API hangs":       {api: respondWith(eventcode.StatusClientLeft), want: "the clients disconnected"},
		"no quota":            {api: ownError(http.StatusServiceUnavailable, protocol.CodeQuotaUnavailable), want: `the gateway responded with 503 "An error."`},
		"no audit log":        {api: ownError(http.StatusServiceUnavailable, request.CodeAuditUnavailable), want: "Follow the advice in the notice about the audit log"},
		"behind a gateway":    {api: failsBehindAGateway},
		"shutting down":       {api: ownError(http.StatusServiceUnavailable, eventcode.ShuttingDown)},
		"too many uploads":    {api: ownError(http.StatusServiceUnavailable, eventcode.TooManyUploads)},
		"unlisted anon":       {kind: auth.Anon, policy: "unlisted_projects: deny\nprojects: {" + uuid.NewString() + ": {}}", want: "list of allowed projects"},
		"the API's 404":       {api: respondWith(http.StatusNotFound)},
		"search box":          {api: cached(eventcode.LongWait - time.Millisecond)},
		"over quota":          {api: ownError(http.StatusTooManyRequests, protocol.CodeForwardLimited)},
		"not in plan":         {api: ownError(http.StatusForbidden, "not_in_plan")},
		"a filter refuses":    {api: byHook(http.StatusForbidden, "refused"), want: `mostly get 403 "A summary." If this is normal`},
		"a filter panics":     {api: byHook(http.StatusInternalServerError, ""), want: "Check the gateway's service log"},
		"hooks are stuck":     {api: byHook(http.StatusServiceUnavailable, "hook_unavailable"), want: "Check the gateway's service log"},
		"a filter limits":     {api: byHook(http.StatusTooManyRequests, "refused")},
		"exempt, filtered":    {route: "alarm: false", api: byHook(http.StatusForbidden, "refused")},
		"address blocked":     {policy: "blocked_ips: [0.0.0.0/0]", want: "is blocked"},
		"blocked, revoked":    {policy: "blocked_ips: [0.0.0.0/0]\nprojects: {PROJECT: {revoked_keys: [key]}}"},
		"blocked, suspended":  {policy: "blocked_ips: [0.0.0.0/0]\nprojects: {PROJECT: {suspended: fully}}"},
		"blocked, anon":       {kind: auth.Anon, policy: "blocked_ips: [0.0.0.0/0]"},
		"wrong allowlist":     {route: "allowed_ips: [192.0.2.1]", want: "isn't allowed to access this path"},
		"suspended":           {policy: "projects: {PROJECT: {suspended: fully}}"},
		"suspended, no route": {policy: "projects: {PROJECT: {suspended: fully}}", path: "/gone"},
		"revoked":             {policy: "projects: {PROJECT: {revoked_keys: [key]}}"},
		"expired":             {expires: time.Minute},
		"revoked, no route":   {policy: "projects: {PROJECT: {revoked_keys: [key]}}", path: "/gone"},
		"expired, no route":   {expires: time.Minute, path: "/gone"},
		"anon, no route":      {kind: auth.Anon, path: "/gone"},
		"anon, API's 401":     {kind: auth.Anon, api: respondWith(http.StatusUnauthorized)},
		"anon, bad secret":    {kind: auth.Anon, secret: "w"},
		"too many WebSockets": {api: timeOutWith(traffic.ErrStreamSlots), want: "were all taken (504). Raise GATEWAY_UPSTREAM_MAX_WEBSOCKETS"},
		"too few connections": {api: timeOutWith(traffic.ErrConnections), want: "the gateway had no connections available (504). Check whether"},
		"client disconnects, but the handler waits": {
			api: func(r *request.Record) int {
				r.NoteClientLeft()
				return http.StatusOK
			},
			want: "the clients disconnected",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			grant := auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), KeyID: "key"}
			if c.kind != "" {
				grant.Kind = c.kind
			}
			if c.expires > 0 {
				grant.ExpiresAt = time.Now().Add(c.expires)
			}
			key := requesttest.Mint(t, requesttest.Secret, grant)

			first := oneRoute
			if c.kind == auth.Anon {
				c.route = "auth: {roles: [anon]}"
				first = routeWith(c.route)
			}

			w := newWatchedGateway(t, first)
			sendForAMinute := func(respond api, path string) (last int) {
				for range 60 {
					last = w.send(respond, http.MethodGet, path, "Authorization", "Bearer "+key)
					time.Sleep(time.Second)
				}
				return last
			}
			if status := sendForAMinute(ok, "/orders"); status != http.StatusOK {
				t.Fatalf("%s: got %d in the first minute, want 200", name, status)
			}

			w.setPolicy(routeWith(c.route) + strings.ReplaceAll(c.policy, "PROJECT", grant.Project.String()))
			if c.secret != "" {
				w.restart(bytes.Repeat([]byte(c.secret), 32))
			}
			if c.api == nil {
				c.api = ok
			}
			if c.path == "" {
				c.path = "/orders"
			}
			sendForAMinute(c.api, c.path)

			problems := w.monitor().Problems()
			if (len(problems) > 0) != (c.want != "") || !strings.Contains(fmt.Sprint(problems), c.want) {
				t.Errorf("%s: got the problems %v, want %q", name, problems, c.want)
			}
		})
	}
}

// If the policy has lost its routes, the gateway reads no credential, so status must search the request for a known key.
func TestStatus_FindsARefusedCustomersKeyInHeadersOrQuery(t *testing.T) {
	const key = "sixteen + bytes!"
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte(key+":password"))
	inQuery := "api_key=" + url.QueryEscape(key)

	for name, c := range map[string]struct {
		query, header, value string
		isFound              bool
	}{
		"bare":              {header: "Authorization", value: key, isFound: true},
		"after a scheme":    {header: "Authorization", value: "Token  " + key, isFound: true},
		"in Basic":          {header: "Authorization", value: basic, isFound: true},
		"in another header": {header: "X-Api-Key", value: key, isFound: true},
		"in the query":      {query: "q=a&" + inQuery + "&page=2", isFound: true},
		"late in the query": {query: "q=" + strings.Repeat("a", request.MaxQueryScan) + "&" + inQuery},
		"another key":       {header: "X-Api-Key", value: key + "?"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWatchedGateway(t, "{}")
			w.monitor().Note(&traffic.Request{Project: uuid.New(), Credential: []byte(key)})
			for range 60 {
				w.send(nil, http.MethodGet, "/orders?"+c.query, cmp.Or(c.header, "Accept"), c.value)
				time.Sleep(time.Second)
			}

			if problems := w.monitor().Problems(); (len(problems) > 0) != c.isFound {
				t.Errorf("%s: after a minute of refusals, got the problems %v; want one: %v", name, problems, c.isFound)
			}
		})
	}
}

func TestStatus_IgnoresAKeyInARefusedPreflight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const key = "a-key-of-a-customer"
		w := newWatchedGateway(t, routeWith("cors: {origins: https://other.example}"))
		w.monitor().Note(&traffic.Request{Project: uuid.New(), Credential: []byte(key)})

		var status int
		for range 60 {
			status = w.sendPreflight(nil, "/orders/?api_key="+key)
			time.Sleep(time.Second)
		}
		if problems := w.monitor().Problems(); status != http.StatusForbidden || len(problems) > 0 {
			t.Errorf("after a minute of preflights with status %d, got the problems %v; want 403, and none", status, problems)
		}
	})
}

func TestStatus_RecordsARequestWithoutAllocating(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWatchedGateway(t, oneRoute)
		project := uuid.New()
		key := []byte(requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: project}))
		c := &fasthttp.RequestCtx{}
		c.Request.Header.SetBytesV("X-Api-Key", key)

		for _, finished := range []request.Record{
			{Event: audit.Event{Status: http.StatusOK}, SentCredential: key, TrafficInfo: request.TrafficOf(project)},
			{Event: audit.Event{Status: http.StatusBadGateway, Code: protocol.CodeUpstream}},
			{Event: audit.Event{Status: http.StatusForbidden, Code: protocol.CodeForbidden}}, // its headers are searched
		} {
			r := new(request.Record)
			allocations := testing.AllocsPerRun(100, func() {
				*r = finished
				r.Operation = telemetry.Forward
				r.Attach(w.observer.Load().Admission, &c.Request.Header, request.Headers{})
				r.RecordForStatus(c)
			})
			if allocations > 0 {
				t.Errorf("recording a %d: got %v allocations, want none", finished.Status, allocations)
			}
		}
	})
}

func timeOutWith(cause error) func(*request.Record) int {
	return func(r *request.Record) int {
		r.SetErrorResponse(&request.ErrorResponse{Code: protocol.CodeUpstreamTimeout, Text: "An error.", Cause: cause})
		r.Status = http.StatusGatewayTimeout
		r.RecordForStatus(&fasthttp.RequestCtx{}) // now, because the fixture replaces the error of a 504
		return r.Status
	}
}
