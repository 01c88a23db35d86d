package dialer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// node describes how an IP address handles a connection attempt.
type node struct {
	takes         time.Duration
	refuses       bool
	ignoresCancel bool
}

type countedConn struct {
	net.Conn
	open *atomic.Int32
}

func (c countedConn) Close() error {
	c.open.Add(-1)
	return nil
}

var errRefused = errors.New("refused")

func (n node) dial(ctx context.Context, open *atomic.Int32) (net.Conn, error) {
	if n.ignoresCancel {
		ctx = context.WithoutCancel(ctx)
	}
	select {
	case <-time.After(n.takes):
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	if n.refuses {
		return nil, errRefused
	}
	open.Add(1)
	return countedConn{open: open}, nil
}

func TestRace_ReturnsFirstConnectionAndClosesOthers(t *testing.T) {
	live, slow, dead, refusing := node{}, node{takes: 9 * time.Second}, node{takes: time.Hour}, node{refuses: true}

	for name, c := range map[string]struct {
		nodes []node
		takes time.Duration
		err   error
	}{
		"two dead addresses":        {[]node{dead, dead, live}, 500 * time.Millisecond, nil},
		"a refusal adds no delay":   {[]node{refusing, live}, 0, nil},
		"one slow address":          {[]node{slow}, slow.takes, nil},
		"earlier attempts continue": {[]node{slow, dead, refusing}, slow.takes, nil},
		"late connection is closed": {[]node{{takes: time.Second, ignoresCancel: true}, live}, 250 * time.Millisecond, nil},
		"all refuse":                {[]node{refusing, refusing}, 0, errRefused},
		"all are dead":              {[]node{dead, dead}, time.Minute, context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				var ips []net.IPAddr
				for i := range c.nodes {
					ips = append(ips, net.IPAddr{Zone: strconv.Itoa(i)})
				}

				var open atomic.Int32
				start := time.Now()
				conn, err := race(ctx, ips, func(ctx context.Context, ip net.IPAddr) (net.Conn, error) {
					i, _ := strconv.Atoi(ip.Zone)
					return c.nodes[i].dial(ctx, &open)
				})
				if took := time.Since(start); took != c.takes || !errors.Is(err, c.err) {
					t.Errorf("race returned after %v with error %v, want %v and %v", took, err, c.takes, c.err)
				}

				if err == nil {
					_ = conn.Close()
				}
				time.Sleep(time.Minute)
				if open.Load() != 0 {
					t.Errorf("%d connections are still open, want none", open.Load())
				}
			})
		})
	}
}

func TestAlternateFamilies(t *testing.T) {
	var ips []net.IPAddr
	for _, ip := range []string{"::1", "::2", "::3", "127.0.0.1"} {
		ips = append(ips, net.IPAddr{IP: net.ParseIP(ip)})
	}

	want := []net.IPAddr{ips[0], ips[3], ips[1], ips[2]}
	if got := alternateFamilies(ips); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("alternateFamilies(%v) = %v, want %v", ips, got, want)
	}
}

// The client checks for both error types. The hostname is invalid, so the test never queries a DNS server.
func TestDialContext_UnknownHostIsADialError(t *testing.T) {
	_, err := DialContext(t.Context(), "tcp", "no..host:80")

	op, isOp := errors.AsType[*net.OpError](err)
	_, isDNS := errors.AsType[*net.DNSError](err)
	if !isOp || op.Op != "dial" || !isDNS {
		t.Errorf("dialing an unknown host returned %#v, want a dial OpError that wraps a DNSError", err)
	}
}
