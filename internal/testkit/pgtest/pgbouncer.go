//go:build unix

package pgtest

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// bouncerConfig sets server_round_robin, so that a client's transactions really run in different sessions.
const bouncerConfig = `[databases]
* = host=127.0.0.1 port=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %s
unix_socket_dir =
auth_file = %s
pool_mode = transaction
server_round_robin = 1
%s
`

// StartPgBouncer starts PgBouncer in transaction mode and returns the URL that the gateway should connect to. The
// given settings, such as "max_client_conn = 1", are added to its configuration.
func (d Database) StartPgBouncer(t testing.TB, settings ...string) (url string) {
	t.Helper()
	dir := tempDir(t)
	addr := redistest.FreeAddr(t)
	_, serverPort, _ := net.SplitHostPort(d.Addr)
	_, port, _ := net.SplitHostPort(addr)
	users := filepath.Join(dir, "users")
	config := filepath.Join(dir, "pgbouncer.ini")
	writeFile(t, users, fmt.Appendf(nil, "%q %q\n", "gateway", Password))
	writeFile(t, config, fmt.Appendf(nil, bouncerConfig, serverPort, port, users, strings.Join(settings, "\n")))

	bouncer := launch(t, command(t, "pgbouncer", config), "process up")
	t.Cleanup(func() {
		_ = bouncer.Kill()
		testkit.Receive(t, bouncer.exited, "PgBouncer to exit")
	})
	return d.URLAt(addr)
}
