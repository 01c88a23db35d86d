package request_test

import (
	"bufio"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// watchedGateway is a gateway without sockets, so it can run on a fake clock. It uses the real admission, routes and
// observer. A function stands in for the proxy and the API.
type watchedGateway struct {
	t        *testing.T
	lists    lists.Storage
	observer atomic.Pointer[server.Observer]
	policy   atomic.Pointer[policy.Policy]
	routes   atomic.Pointer[routing.Table]
}

// api returns the status of an admitted request. 499, 502 and 504 become the gateway's own errors.
type api func(*request.Record) int

func respondWith(status int) api { return func(*request.Record) int { return status } }

func newWatchedGateway(t *testing.T, policyText string) *watchedGateway {
	t.Helper()
	w := &watchedGateway{t: t, lists: lists.InMemory()}
	w.setPolicy(policyText)
	w.restart(requesttest.Secret)
	t.Cleanup(func() { w.monitor().Close(t.Context()) })
	return w
}

func (w *watchedGateway) setPolicy(text string) {
	p, err := policy.Parse("policy.yaml", []byte(text))
	if err != nil {
		w.t.Fatalf("%v in:\n%s", err, text)
	}
	w.policy.Store(p)
	w.routes.Store(routing.New(configs.Settings{ProxyPreflight: policy.PreflightForward}, p))
}

// restart discards the gateway's in-memory state and starts it again with the given secret.
func (w *watchedGateway) restart(secret []byte) {
	if w.observer.Load() != nil {
		w.monitor().Close(w.t.Context())
	}

	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{secret}, Now: time.Now})
	if err != nil {
		w.t.Fatal(err)
	}
	credentials, _ := auth.NewCache(verifier, time.Now)

	log := slog.New(slog.DiscardHandler)
	monitor := traffic.Start(traffic.Config{
		Lists: w.lists, Logger: log,
		Routes:    func() []policy.Route { return w.policy.Load().Routes() },
		IsBlocked: func(id uuid.UUID) bool { return w.policy.Load().Project(id).Suspended },
	})
	w.observer.Store(&server.Observer{Logger: log, Admission: &admission.Admission{Credentials: credentials, Policy: w.policy.Load, Traffic: monitor}})
}

func (w *watchedGateway) monitor() *traffic.Monitor {
	return w.observer.Load().Admission.TrafficMonitor()
}

// send sends a request and returns the response status. headers holds name-value pairs.
func (w *watchedGateway) send(respond api, method, path string, headers ...string) int {
	head := method + " " + path + " HTTP/1.1\r\nHost: api.example\r\n"
	for pair := range slices.Chunk(headers, 2) {
		head += pair[0] + ": " + pair[1] + "\r\n"
	}

	c := &fasthttp.RequestCtx{}
	if err := c.Request.Header.Read(bufio.NewReaderSize(strings.NewReader(head+"\r\n"), len(head)+2)); err != nil {
		w.t.Error(err)
	}

	o := w.observer.Load()
	r := o.Begin(c)
	defer c.ResetUserValues()

	if err := w.forward(c, o.Admission.(*admission.Admission), respond); err != nil { //nolint:errcheck // set by start
		request.WriteErrorResponse(c, request.ToErrorResponse(err))
	}
	o.End(c, r, time.Now())
	return c.Response.StatusCode()
}

func (w *watchedGateway) forward(c *fasthttp.RequestCtx, a *admission.Admission, respond api) error {
	r := request.RecordOf(c)
	r.Operation = telemetry.Forward
	route, err := w.routes.Load().Find(string(c.Request.Header.RequestURI()))
	if err != nil {
		return fiber.ErrNotFound
	}

	r.Route = route.Prefix
	if err := a.Admit(c, r, route.Effective); err != nil {
		return err
	}

	status := respond(r)
	codes := map[int]string{eventcode.StatusClientLeft: "client_left", http.StatusBadGateway: protocol.CodeUpstream, http.StatusGatewayTimeout: protocol.CodeUpstreamTimeout}
	if code, isOwn := codes[status]; isOwn {
		return &request.ErrorResponse{Status: status, Code: code, Text: "No response."}
	}
	c.SetStatusCode(status)
	return nil
}

// sendPreflight sends what a browser sends before a request to another origin.
func (w *watchedGateway) sendPreflight(respond api, path string) int {
	return w.send(respond, http.MethodOptions, path, "Origin", "https://shop.example", "Access-Control-Request-Method", "GET")
}
