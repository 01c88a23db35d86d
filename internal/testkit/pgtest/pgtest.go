//go:build unix

// Package pgtest starts PostgreSQL servers, standbys and PgBouncer for tests. Each gets its own port and data and is
// stopped when its test ends. `make setup` installs the programs; to test another version, put it first in PATH.
package pgtest

import (
	"context"
	"crypto/rand"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// Password is the password of the user "gateway", who owns the databases and isn't a superuser.
const Password = "password-for-tests"

// defaults are settings that keep a test server lightweight. With fsync off, data survives a killed process but not a
// power failure.
var defaults = []string{
	"listen_addresses=127.0.0.1", "unix_socket_directories=", "fsync=off", "shared_buffers=16MB",
	"wal_keep_size=256MB", "wal_retrieve_retry_interval=100ms",
}

// Database identifies a database on a server.
type Database struct {
	Addr string // host:port, stable across restarts
	Name string
}

// Server is a PostgreSQL server and its default database.
type Server struct {
	Database

	dir      string
	settings []string
	process  *process // nil while it's down
}

// Start starts a primary. The given settings, such as "fsync=on", override the defaults.
func Start(t testing.TB, settings ...string) *Server {
	t.Helper()
	s := newServer(t, settings)
	initialize(t, s.dir)
	s.Restart(t)
	s.Exec(t, "CREATE USER gateway PASSWORD '"+Password+"'; ALTER DATABASE postgres OWNER TO gateway")
	return s
}

func newServer(t testing.TB, settings []string) *Server {
	t.Helper()
	s := &Server{Database: Database{Addr: redistest.FreeAddr(t), Name: "postgres"}, dir: tempDir(t), settings: settings}
	t.Cleanup(func() { testkit.Wait(t, s.Kill, "PostgreSQL to exit") })
	return s
}

// Restart kills the server if it's running, then starts it again with the same data.
func (s *Server) Restart(t testing.TB) {
	t.Helper()
	s.Kill()

	_, port, _ := net.SplitHostPort(s.Addr)
	args := []string{"-D", s.dir, "-p", port}
	for _, setting := range append(defaults, s.settings...) {
		args = append(args, "-c", setting)
	}
	s.process = launch(t, command(t, "postgres", args...), "is ready to accept")
}

// Kill sends SIGKILL to all sessions and background processes, so clients get no warning. The main process gets SIGQUIT
// instead so that it can clean up its shared memory.
func (s *Server) Kill() {
	if s.process == nil {
		return
	}

	_ = s.process.Signal(syscall.SIGSTOP)
	s.process.signalChildren(syscall.SIGKILL)
	_ = s.process.Signal(syscall.SIGQUIT)
	_ = s.process.Signal(syscall.SIGCONT)
	<-s.process.exited
	s.process = nil
}

// Signal sends a signal to all processes of the server. After SIGSTOP, it waits until they are frozen.
func (s *Server) Signal(t testing.TB, signal syscall.Signal) {
	t.Helper()
	must(t, s.process.Signal(signal))
	testkit.AwaitFreeze(t, s.PID(), signal) // wait first, since the main process can fork new children until it's frozen

	for _, child := range s.process.signalChildren(signal) {
		testkit.AwaitFreeze(t, child, signal)
	}
}

// PID returns the id of the main process.
func (s *Server) PID() int { return s.process.Pid }

// NewDatabase creates an empty database, which is cheaper than starting another server.
func (s *Server) NewDatabase(t testing.TB) Database {
	t.Helper()
	name := "test_" + strings.ToLower(rand.Text())
	s.Exec(t, "CREATE DATABASE "+name+" OWNER gateway")
	return Database{Addr: s.Addr, Name: name}
}

// URL returns the URL that the gateway should connect to.
func (d Database) URL() string { return d.URLAt(d.Addr) }

// URLAt is like URL, but points at the given addresses, such as a proxy or a primary and its standbys.
func (d Database) URLAt(addrs ...string) string {
	return "postgres://gateway:" + Password + "@" + strings.Join(addrs, ",") + "/" + d.Name + "?sslmode=disable"
}

// adminURL returns the URL for superuser connections. Commits on these connections don't wait for a standby. They also
// use read committed isolation. If the server's default were serializable, a gateway's concurrent update could
// otherwise make a test's statement fail.
func (d Database) adminURL() string {
	const options = `-csynchronous_commit%3Dlocal%20-cdefault_transaction_isolation%3Dread%5C%20committed`
	return "postgres://postgres@" + d.Addr + "/" + d.Name + "?sslmode=disable&options=" + options
}

// Connect opens a superuser connection that is closed when the test ends.
func (d Database) Connect(t testing.TB) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), d.adminURL())
	must(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// Exec runs statements as the superuser.
func (d Database) Exec(t testing.TB, sql string) {
	t.Helper()
	conn := d.Connect(t)
	_, err := conn.Exec(t.Context(), sql)
	must(t, err)
	must(t, conn.Close(t.Context()))
}

// Until runs query as the superuser until it returns a row.
func (d Database) Until(t testing.TB, query string) {
	t.Helper()
	conn := d.Connect(t)
	testkit.Eventually(t, query, func() bool {
		result, err := conn.Exec(t.Context(), query)
		must(t, err)
		return result.RowsAffected() > 0
	})
	must(t, conn.Close(t.Context()))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
