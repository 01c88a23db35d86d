package assembly_test

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/stores"
)

// maxFuzzInput keeps requests below the size limits, which have their own tests.
const maxFuzzInput = 4000

// rawClient sends requests byte for byte, because net/http would refuse or repair malformed ones.
type rawClient struct {
	address string
	key     string // empty for an unauthenticated client
}

// rawResponse is a response whose body has been read.
type rawResponse struct {
	status int
	header http.Header
	body   string
}

func (r rawResponse) String() string { return fmt.Sprint(r.status, " ", r.body) }

// isRefusal reports whether the response is a 4xx from the gateway itself.
func (r rawResponse) isRefusal() bool {
	return r.status/100 == 4 && strings.HasPrefix(r.header.Get("Content-Type"), "application/json")
}

// startFuzzGateway starts a gateway that serves all of a target's inputs.
func startFuzzGateway(f *testing.F, environ map[string]string) rawClient {
	config := gateway.Config{Secret: secret, Registry: stores.Registry, Logger: slog.New(slog.DiscardHandler)}
	return rawClient{address: strings.TrimPrefix(gatewaytest.StartWith(f, config, environ).URL, "http://")}
}

// withKey returns a client that sends a service-role key for the project.
func (c rawClient) withKey(t testing.TB, project uuid.UUID, permission string) rawClient {
	key, err := auth.Mint([]byte(secret), auth.Grant{
		Kind: auth.ServiceRole, Project: project, KeyID: "fuzz", Permissions: []string{permission}, IssuedAt: time.Now(),
	})
	must(t, err)
	return rawClient{address: c.address, key: key}
}

// send sends a request on a new connection. headers holds lines from headerLines.
func (c rawClient) send(t *testing.T, line, headers, body string) rawResponse {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", c.address)
	must(t, err)
	defer conn.Close() //nolint:errcheck // the response has been read
	must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	if tcp, ok := conn.(*net.TCPConn); ok {
		must(t, tcp.SetLinger(0)) // a long run would leave every port in TIME_WAIT
	}

	if c.key != "" {
		headers += headerLines("Authorization", "Bearer "+c.key)
	}
	_, err = fmt.Fprintf(conn, "%s\r\nHost: localhost\r\nContent-Length: %d\r\n%s\r\n%s", line, len(body), headers, body)
	must(t, err)

	method, _, _ := strings.Cut(line, " ")
	response, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: method})
	if err != nil {
		t.Fatalf("%q with headers %q: got %v, want a response", line, headers, err)
	}
	text, err := io.ReadAll(response.Body)
	must(t, err)
	return rawResponse{status: response.StatusCode, header: response.Header, body: string(text)}
}

// succeed sends a request that must get a 2xx.
func (c rawClient) succeed(t *testing.T, methodAndPath, headers, body string) rawResponse {
	t.Helper()
	got := c.send(t, methodAndPath+" HTTP/1.1", headers, body)
	if got.status/100 != 2 {
		t.Fatalf("%s: got %s, want a 2xx", methodAndPath, got)
	}
	return got
}

// headerLines returns one header for each line of values, so that the fuzzer can repeat a header but not end the request.
func headerLines(name, values string) string {
	return name + ": " + strings.ReplaceAll(values, "\n", "\r\n"+name+": ") + "\r\n"
}
