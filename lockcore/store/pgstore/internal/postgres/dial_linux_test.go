package postgres

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// hostsOnLoopback maps each kind of host to a loopback address. Only Linux provides all of them by default. No other
// test uses these addresses, so the live host's port is free on the other two.
var hostsOnLoopback = map[string]string{"live": "127.0.77.1", "silent": "127.0.77.2", "refusing": "127.0.77.3"}

// listenOnLoopback starts the live and silent hosts and returns their shared port. The live host closes each
// connection so that pgx tries every address.
func listenOnLoopback(t *testing.T) string {
	t.Helper()
	live, err := net.Listen("tcp", hostsOnLoopback["live"]+":0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = live.Close() })
	go func() {
		for conn, err := live.Accept(); err == nil; conn, err = live.Accept() {
			_ = conn.Close()
		}
	}()

	_, port, _ := net.SplitHostPort(live.Addr().String())
	silent, err := net.Listen("tcp", hostsOnLoopback["silent"]+":"+port)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = silent.Close() })
	return port
}

// lookUpKinds resolves a name like "live.silent" to the addresses of the live and silent hosts.
func lookUpKinds(_ context.Context, name string) (ips []string, _ error) {
	for kind := range strings.SplitSeq(name, ".") {
		ips = append(ips, hostsOnLoopback[kind])
	}
	return ips, nil
}

// timeLimits makes one connection attempt through a pool and returns the host and time limit of each accepted connection.
func timeLimits(t *testing.T, db *DB) string {
	t.Helper()
	var limits []string
	config := db.pool.Config()
	config.ConnConfig.LookupFunc = lookUpKinds
	config.BeforeConnect = func(ctx context.Context, c *pgx.ConnConfig) error {
		err := db.beforeConnect(ctx, c)
		c.DialFunc = recordLimits(c.DialFunc, &limits)
		return err
	}

	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	_ = pool.Ping(t.Context()) // always fails, because none of the hosts is a database
	return strings.Join(limits, ", ")
}

func recordLimits(dial pgconn.DialFunc, limits *[]string) pgconn.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		c, isAccepted := conn.(*dialedConn)
		switch {
		case !isAccepted:
		case strings.HasPrefix(address, hostsOnLoopback["silent"]):
			*limits = append(*limits, fmt.Sprint("silent ", c.timeout))
			c.timeout = 0 // so that the test doesn't wait
		default:
			*limits = append(*limits, fmt.Sprint("live ", c.timeout))
		}
		return conn, err
	}
}

func TestConnect_ShortensTheWaitOnlyWhileAnotherAddressIsLeft(t *testing.T) {
	t.Parallel()
	port := listenOnLoopback(t)

	for options, want := range map[string]string{
		"host=live&sslmode=disable":                           "live 40s",
		"host=live&sslmode=prefer":                            "live 40s, live 40s",
		"host=silent.live&sslmode=disable":                    "silent 20s, live 40s",
		"host=silent,live&sslmode=disable":                    "silent 20s, live 40s",
		"host=silent.live&sslmode=prefer":                     "silent 20s, live 40s, live 40s",
		"host=live.silent&sslmode=prefer":                     "live 20s, silent 20s, live 40s",
		"host=refusing.live&sslmode=prefer":                   "live 40s, live 40s",
		"host=silent," + t.TempDir() + "&sslmode=disable":     "silent 20s",
		"host=silent.live&sslmode=disable&connect_timeout=30": "silent 30s, live 30s",
	} {
		db, err := Open("postgres:///locks?port="+port+"&"+options, 1, 40*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(db.Close)
		db.LastAddressTimeout = 40 * time.Second

		if got := timeLimits(t, db); got != want {
			t.Errorf("with %s, the hosts got %q, want %q", options, got, want)
		}
	}
}
