package pgstore

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
	"golang.org/x/sys/unix"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/lockcore"
)

// A session that is cut off in the middle of a round trip isn't idle, so the idle-in-transaction timeout doesn't end it.
func TestNetworkPartition_DoesNotKeepRowsLocked(t *testing.T) {
	t.Parallel()
	server, project := pgtest.Start(t), uuid.New()
	cutOff, running := start(t, server.URL()), start(t, server.URL())
	running.want(lockcore.Granted, project, acquire("key", me))
	hasTransactionTimeout := number(t, server.Database, "SELECT count(*) FROM pg_settings WHERE name = 'transaction_timeout'") == 1

	tx := transaction{rowWait: time.Minute}
	tx.scope.addProject(project)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	must(t, cutOff.decisionPool.With(ctx, func(conn *pgx.Conn) error {
		_, err := cutOff.begin(ctx, conn, tx)
		wire := conn.PgConn().Frontend()
		wire.Send(&pgproto3.Parse{Query: "SELECT 'the start of the second round trip'"})
		must(t, errors.Join(err, wire.Flush()))
		server.Until(t, "SELECT FROM pg_stat_activity WHERE state = 'active' AND wait_event = 'ClientRead' AND backend_xid IS NOT NULL")
		if !hasTransactionTimeout { // without transaction_timeout, the server relies on a TCP timeout
			dropPackets(t, conn.PgConn().Conn())
		}
		running.want(lockcore.Extended, project, acquire("key", me))
		_ = conn.Close(ctx) // the server has already ended the session
		return nil
	}))
}

// dropPackets makes the kernel drop all incoming packets on one connection.
func dropPackets(t *testing.T, conn net.Conn) {
	t.Helper()
	tcp, _ := socket.Unwrap[*net.TCPConn](conn)
	raw, err := tcp.SyscallConn()
	must(t, err)
	acceptNothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
	must(t, raw.Control(func(fd uintptr) {
		err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &acceptNothing)
	}))
	if errors.Is(err, unix.EPERM) && os.Geteuid() != 0 {
		t.Skip("this kernel lets only root filter a TCP socket")
	}
	must(t, err)
}
