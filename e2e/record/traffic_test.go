package record

import (
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// The scenario's projects. See testdata/policy.yaml for their limits.
var (
	billing   = uuid.MustParse("90628042-d930-44e5-b2fd-9f678630518e")
	scraper   = uuid.MustParse("354e03cf-28dc-46c7-b334-140c1503c9dc")
	syncer    = uuid.MustParse("bdb84dd6-2968-4811-9b5b-1608b5e23432")
	trial     = uuid.MustParse("7b245b59-e93c-4c8e-8164-c3789a74b54a")
	shop      = uuid.MustParse("0101c216-d541-4b79-a3d4-397e6053b7d6")
	assistant = uuid.MustParse("5e1636ad-3b22-4990-be2c-4147652a18df")
	models    = uuid.MustParse("ea19911b-7e46-45a8-a3d9-828ea549db18")

	projects     = []uuid.UUID{billing, scraper, syncer, trial, shop, assistant, models}
	lateProjects = []uuid.UUID{trial, shop} // the callers in addLateUsage
)

// send sends a request and checks its status. Unlike Response.Want, it also accepts the API's own responses.
func (r *recording) send(c *harness.Client, request harness.Request, status int) harness.Response {
	r.t.Helper()
	got := c.Do(request)
	if got.Status != status {
		r.t.Fatalf("%v, want status %d", got, status)
	}
	return got
}

// leaveOpen requests path and never reads the body.
func (r *recording) leaveOpen(project uuid.UUID, path string) {
	request, err := r.worker(project).HTTPRequest(harness.Get(path))
	must(r.t, err)
	response, err := http.DefaultClient.Do(request) // the harness's client would time out
	must(r.t, err)
	r.t.Cleanup(func() { _ = response.Body.Close() })

	if response.StatusCode != http.StatusOK {
		r.t.Fatalf("GET %s: got status %d, want 200", path, response.StatusCode)
	}
}

// hitLimits covers successes, which the history stores apart, as well as refusals, failures, and several kinds of
// credentials and request ids.
func (r *recording) hitLimits() {
	page := harness.Get("/page")
	website := r.g.Mint(r.t, auth.Grant{Kind: auth.Anon, Project: billing, KeyID: "website"})
	r.useUp(r.g.ClientWith(r.t, website), page, 3)

	r.send(r.worker(billing), page.With("X-Request-Id", "ticket-4711"), http.StatusOK)
	r.send(r.worker(billing), harness.Get("/fail"), http.StatusInternalServerError)
	r.send(r.worker(billing), page, http.StatusTooManyRequests)
	r.send(r.g.ClientWith(r.t, fixture.KeyOf(r.t, r.g, billing, "leaked")), page, http.StatusUnauthorized)

	traced := harness.Get("/orders/1").With("Traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
	r.send(r.worker(trial), traced, http.StatusOK)
	r.send(r.worker(scraper), page, http.StatusOK)

	r.useUp(r.worker(shop), harness.Get("/search"), 2)
	r.send(r.worker(shop), harness.Get("/export"), http.StatusGatewayTimeout)
}

// useUp sends a request as many times as its limit still allows, and then once more.
func (r *recording) useUp(c *harness.Client, request harness.Request, left int) {
	r.t.Helper()
	for range left {
		r.send(c, request, http.StatusOK)
	}
	r.send(c, request, http.StatusTooManyRequests)
}

// billStreams covers reported and estimated costs. The last stream still holds a permit and a reservation when the
// gateway is killed.
func (r *recording) billStreams() {
	for _, path := range []string{"/answer", "/answer/plain", "/answer/stream", "/chat/lowered"} {
		r.send(r.worker(assistant), harness.Get(path), http.StatusOK)
	}

	for range 2 {
		r.send(r.worker(models), harness.Get("/chat"), http.StatusOK)
	}
	r.leaveOpen(models, "/chat/long")
}

func (r *recording) forwardInLoop() {
	c := r.worker(assistant)
	r.send(c, harness.Get("/loop").With(callbackHeader, r.g.URL).With(callbackKeyHeader, c.Credential), http.StatusBadGateway)
}

// loseResponse covers a 502 whose reason says that the API may have processed the request.
func (r *recording) loseResponse() {
	r.send(r.worker(assistant), harness.Get("/crash"), http.StatusBadGateway)
}

// failToConnect covers a 502 whose reason names the kind of connection failure. The route expects TLS from an API that
// doesn't use it.
func (r *recording) failToConnect() {
	r.send(r.worker(assistant), harness.Get("/unreachable"), http.StatusBadGateway)
	testkit.Eventually(r.t, "the audit log names the connection failure", func() bool {
		return strings.Contains(r.g.Stdout.String(), "(the port doesn't use TLS)")
	})
}

// floodWithErrors covers a project's errors and refusals beyond 300 a minute, which the history stores apart.
func (r *recording) floodWithErrors() {
	c := r.worker(syncer)
	testkit.AvoidEndOf(time.Minute, 10*time.Second)
	for range 301 {
		r.send(c, harness.Get("/fail"), http.StatusInternalServerError)
	}
	r.send(c, harness.Get("/locks/not%20a%20name"), http.StatusBadRequest)
}

// stallDownload waits until the send timeout ends a download, which takes 30 seconds.
func (r *recording) stallDownload() {
	r.leaveOpen(syncer, "/download")
	testkit.Eventually(r.t, "the gateway gives up on the download", func() bool {
		return strings.Contains(r.g.Stdout.String(), "GATEWAY_SEND_TIMEOUT")
	})
}

func (r *recording) addLateUsage() {
	r.useUp(r.worker(trial), harness.Get("/orders/2"), 2)
	r.send(r.worker(shop), harness.Get("/page"), http.StatusOK)
}
