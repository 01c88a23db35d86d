// Package redistest starts Redis servers for tests: single servers, clusters, and a primary with a replica and three
// sentinels. It also provides proxies that can cut connections. Each server has its own port and data, and stops when
// its test ends.
//
// If redis-server isn't installed, the test is skipped. It fails instead if TEST_STRICT is set, or if CI is set and
// -short isn't given.
package redistest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
)

// Server is a redis-server process.
type Server struct {
	Addr   string // host:port, the same across restarts
	dir    string
	args   []string
	cmd    *exec.Cmd
	exited <-chan struct{} // closed when the process has exited
}

// Start starts a server whose data survives Kill. args are extra redis-server options, which override the defaults.
func Start(t testing.TB, args ...string) *Server {
	t.Helper()
	s := newServer(t, FreeAddr(t), args...)
	s.Restart(t)
	return s
}

// newServer returns a server that isn't running yet.
func newServer(t testing.TB, addr string, args ...string) *Server {
	t.Helper()
	s := &Server{Addr: addr, dir: t.TempDir()}
	host, port := s.hostPort()
	s.args = append([]string{
		"--bind", host, "--port", port, "--dir", s.dir, "--save", "",
		"--appendonly", "yes", "--appendfsync", "no", // without fsync, data survives a killed process, but not a power cut
	}, args...)
	t.Cleanup(s.Kill)
	return s
}

// A cluster node also listens on its port + busOffset. Both ports are below the ephemeral range, so that an outgoing
// connection can't take a server's port while the server is down.
const (
	firstPort = 10_000
	busOffset = 10_000
	lastPort  = 32_767 - busOffset
)

var used sync.Map // ports returned by FreeAddr

// FreeAddr returns a loopback address for which both the port and the matching cluster bus port are free.
func FreeAddr(t testing.TB) string {
	t.Helper()
	for range 200 {
		port := firstPort + rand.IntN(lastPort-firstPort) //nolint:gosec // any port does
		isOurs := reserve(t, port) && reserve(t, port+busOffset)
		if !isOurs || !free(port) || !free(port+busOffset) {
			continue
		}
		if _, taken := used.LoadOrStore(port, true); !taken {
			return net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
		}
	}
	t.Fatal("no free port")
	return ""
}

// reserve claims a port so that tests in other processes won't pick it, and reports whether it succeeded. It binds the
// UDP port with the same number, because the TCP port looks free whenever its server isn't running.
func reserve(t testing.TB, port int) bool {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err == nil {
		t.Cleanup(func() { _ = socket.Close() })
	}
	return err == nil
}

func free(port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err == nil {
		_ = l.Close()
	}
	return err == nil
}

// URL returns the URL for the gateway.
func (s *Server) URL() string { return "redis://" + s.Addr }

func (s *Server) hostPort() (host, port string) {
	host, port, _ = net.SplitHostPort(s.Addr) // an address from FreeAddr is valid
	return host, port
}

// Client returns a client for the server. The client is closed when the test ends.
func (s *Server) Client(t testing.TB) *redis.Client {
	t.Helper()
	client := s.client()
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func (s *Server) client() *redis.Client {
	return redis.NewClient(&redis.Options{Addr: s.Addr, MaxRetries: -1, DisableIdentity: true})
}

// Kill kills the server with SIGKILL.
func (s *Server) Kill() {
	if s.cmd == nil {
		return
	}
	_ = s.cmd.Process.Kill()
	<-s.exited
	s.cmd = nil
}

// Signal sends a signal to the server. After SIGSTOP, it waits until the server is frozen.
func (s *Server) Signal(t testing.TB, signal syscall.Signal) {
	t.Helper()
	if err := s.cmd.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
	testkit.AwaitFreeze(t, s.cmd.Process.Pid, signal)
}

// Restart starts the server again with its data, after killing it if necessary.
func (s *Server) Restart(t testing.TB) {
	t.Helper()
	s.Launch(t)
	s.until(t, "is ready", func(ctx context.Context, client *redis.Client) error {
		if err := client.Ping(ctx).Err(); !redis.HasErrorPrefix(err, "NOAUTH") {
			return err
		}
		return nil
	})
}

// RestartEmpty is like Restart, but deletes the server's data first.
func (s *Server) RestartEmpty(t testing.TB) {
	t.Helper()
	s.Kill()
	if err := errors.Join(os.RemoveAll(s.dir), os.MkdirAll(s.dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	s.Restart(t)
}

// Launch is like Restart, but doesn't wait for the server to load its data. args apply to this launch only.
func (s *Server) Launch(t testing.TB, args ...string) {
	t.Helper()
	s.Kill()

	args = slices.Concat(s.args, args)
	cmd := exec.CommandContext(context.Background(), testkit.Program(t, "redis-server"), args...) //nolint:gosec // our own arguments
	s.exited = testkit.StartServer(t, cmd, syscall.SIGKILL)
	s.cmd = cmd

	// Another process may have taken the port, so check who responds.
	ours := fmt.Sprintf("process_id:%d\r", s.cmd.Process.Pid)
	s.until(t, "responds", func(ctx context.Context, client *redis.Client) error {
		info, err := client.Info(ctx, "server").Result()
		if redis.HasErrorPrefix(err, "NOAUTH") {
			return nil
		}
		if err == nil && !strings.Contains(info, ours) {
			err = errors.New("another server responds")
		}
		return err
	})
}

// until polls the server until the reached callback returns nil.
func (s *Server) until(t testing.TB, what string, reached func(context.Context, *redis.Client) error) {
	t.Helper()
	client := s.client()
	defer client.Close() //nolint:errcheck // only used for reading

	var err error
	defer func() {
		if err != nil {
			t.Logf("redis-server on %s: %v", s.Addr, err)
		}
	}()

	testkit.Eventually(t, "redis-server on "+s.Addr+" "+what, func() bool {
		select {
		case <-s.exited:
			t.Fatalf("redis-server on %s has exited: %v", s.Addr, s.cmd.ProcessState)
		default:
		}
		err = reached(context.Background(), client)
		return err == nil
	})
}
