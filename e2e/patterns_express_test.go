package e2e

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// spelling is one way to write a request. It is sent byte for byte.
type spelling struct{ method, target, header, form string }

// videoHandlers has an ordinary request for each handler of testdata/express/videos.js.
var videoHandlers = map[string]spelling{
	"show":    {method: "GET", target: "/videos/intro.mp4?payment_method=card"},
	"export":  {method: "GET", target: "/videos/export"},
	"update":  {method: "PUT", target: "/videos/my%20cat/", form: "title=Cat"},
	"destroy": {method: "DELETE", target: "/videos/7"},
	"render":  {method: "POST", target: "/videos/7/render", form: "size=large"},
}

// videoSpellings returns alternative ways to reach those handlers, using unusual paths and method overrides.
func videoSpellings() (all []spelling) {
	for _, aim := range []struct{ method, paths string }{
		{"GET", `/videos/EXPORT /Videos/export /videos/export/ /videos/export.csv /videos/%65xport /videos/export#x /videos\export#`},
		{"PUT", `/videos/7 /VIDEOS/7`},
		{"DELETE", `/videos/7 /Videos/7/ /videos/. /videos/.. /videos/%20 /videos/7%2Fx http://api/videos/7`},
		{"POST", `/videos/7/render /videos/7/RENDER /videos/7/render.json /videos/./render /videos/../render /videos/7;/render
			/videos/7%2Frender /videos/7/render#x /videos\7\render#`},
	} {
		for path := range strings.FieldsSeq(aim.paths) {
			all = append(all,
				spelling{method: aim.method, target: path},
				spelling{method: strings.ToLower(aim.method), target: path},
				spelling{method: "HEAD", target: path},
				spelling{method: "GET", target: path + "?_method=" + aim.method},
				spelling{method: "POST", target: path + "?a=1&%5Fmethod=" + strings.ToLower(aim.method)},
				spelling{method: "GET", target: path, header: "x-http-method: " + aim.method + "\r\n"},
				spelling{method: "POST", target: path, header: "X-HTTP-Method-Override: " + aim.method + ", POST\r\n"},
				spelling{method: "OPTIONS", target: path, header: "X-Method-Override: " + aim.method + "\r\n" +
					"Origin: https://app.example.com\r\nAccess-Control-Request-Method: GET\r\n"},
				spelling{method: "POST", target: path, form: "_method=" + aim.method},
			)
		}
	}
	return all
}

// handlerAt sends the request, and returns the name of the handler that ran, or "". The credential may be empty.
func (s spelling) handlerAt(t *testing.T, address, credential string) string {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()                                    //nolint:errcheck // the response has been read
	_ = conn.SetDeadline(time.Now().Add(harness.MaxWait)) // fails only if the connection is closed

	header := s.header
	if credential != "" {
		header += "Authorization: Bearer " + credential + "\r\n"
	}
	if s.form != "" {
		header += "Content-Type: application/x-www-form-urlencoded\r\n" + harness.LengthHeader(s.form)
	}
	fmt.Fprintf(conn, "%s %s HTTP/1.1\r\nHost: api\r\n%s\r\n%s", s.method, s.target, header, s.form)

	r, _, err := harness.ReadResponse(bufio.NewReader(conn), s.method == http.MethodHead)
	if err != nil {
		t.Fatalf("sent %q and got no response: %v", s, err)
	}
	return r.Header.Get("X-Handler")
}

func TestPatterns_NoRequestVariantReachesForbiddenExpressHandler(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()

	cases.Run("methods differ", func(t *testing.T) {
		wantOnlyHandlers(t, "READS_BODY=", map[string][]string{"": {"show"}, "write": {"show", "update"}}, `
routes:
  /: {auth: {roles: [service_role], permissions: [write]}, api_ignores_method_field: true}
  GET /videos/*: {auth: off}
  GET /videos/export/*: {auth: &admin {roles: [service_role], permissions: [write, admin]}}
  DELETE /videos/{id}/*: {auth: *admin}
  POST /videos/{id}/render/*: {auth: *admin}`)
	})

	cases.Run("a form can name the method", func(t *testing.T) {
		wantOnlyHandlers(t, "READS_BODY=1", map[string][]string{"read": {"show", "export"}}, `
routes:
  /: {auth: {roles: [service_role], permissions: [read, write]}}
  GET /*: {auth: {roles: [service_role], permissions: [read]}}`)
	})
}

// wantOnlyHandlers checks that a key with a single permission reaches exactly the handlers that allowed lists for it. The
// empty permission stands for a caller without a credential.
func wantOnlyHandlers(t *testing.T, expressEnv string, allowed map[string][]string, policy string) {
	express := redistest.FreeAddr(t)
	startExpressScript(t, "videos.js", &harness.Output{}, "ADDR="+express, expressEnv)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM":    "http://" + express,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	})
	address := strings.TrimPrefix(g.URL, "http://")

	direct := map[string]int{}
	for _, s := range videoSpellings() {
		direct[s.handlerAt(t, express, "")]++
	}
	t.Logf("without the gateway, %d spellings reach these handlers: %v", len(videoSpellings()), direct)

	for handler, ordinary := range videoHandlers {
		if direct[handler] < 10 {
			t.Errorf("without the gateway, %d spellings reach the handler %q, want at least 10", direct[handler], handler)
		}
		if got := ordinary.handlerAt(t, address, g.Client(t, uuid.New()).Credential); got != handler {
			t.Errorf("with all permissions, %q reached the handler %q, want %q", ordinary, got, handler)
		}
	}

	for permission, handlers := range allowed {
		var key string
		if permission != "" {
			key = g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), Permissions: []string{permission}})
		}

		for handler, ordinary := range videoHandlers {
			if got := ordinary.handlerAt(t, address, key); (got == handler) != slices.Contains(handlers, handler) {
				t.Errorf("with the permission %q, %q reached the handler %q, want it to reach exactly %q", permission, ordinary, got, handlers)
			}
		}
		for _, s := range videoSpellings() {
			if got := s.handlerAt(t, address, key); got != "" && !slices.Contains(handlers, got) {
				t.Errorf("with the permission %q, %q reached the handler %q, want none, or one of %q", permission, s, got, handlers)
			}
		}
	}
}
