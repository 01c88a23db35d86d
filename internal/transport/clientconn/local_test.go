package clientconn

import (
	"net"
	"testing"

	"github.com/valyala/fasthttp"
)

type addressedConn struct {
	net.Conn
	own, peer net.Addr
}

func (c addressedConn) RemoteAddr() net.Addr { return c.peer }
func (c addressedConn) LocalAddr() net.Addr  { return c.own }

type addressedListener struct {
	net.Listener
	bound net.Addr
}

func (l addressedListener) Addr() net.Addr { return l.bound }

func TestIsLocal_ExcludesOtherMachinesAndProxies(t *testing.T) {
	tcp := func(ip string) net.Addr { return &net.TCPAddr{IP: net.ParseIP(ip)} }
	all, own, loopback, unix := tcp("::"), tcp("192.0.2.1"), tcp("127.0.0.1"), &net.UnixAddr{}
	for name, test := range map[string]struct {
		bound, to, from net.Addr // bound is nil for an app's listener
		header          string
		http10          bool
		want            bool
	}{
		"loopback":                    {bound: all, to: loopback, from: loopback, want: true},
		"IPv6 loopback in an app":     {to: tcp("::1"), from: tcp("::1"), want: true},
		"a listener on one interface": {bound: own, to: own, from: own, want: true},
		"Unix socket":                 {to: unix, from: unix, want: true},
		"another machine":             {bound: own, to: own, from: tcp("192.0.2.2")},
		"rootless Podman":             {bound: all, to: own, from: own},
		"rootless Podman and an app":  {to: own, from: own},
		"a service mesh's sidecar":    {bound: all, to: own, from: tcp("127.0.0.6")},
		"haproxy":                     {to: loopback, from: loopback, header: "X-Forwarded-For"},
		"nginx":                       {to: unix, from: unix, header: "X-Real-IP"},
		"nginx at its defaults":       {to: loopback, from: loopback, http10: true},
		"a standard proxy":            {to: loopback, from: loopback, header: "Forwarded"},
	} {
		t.Run(name, func(t *testing.T) {
			var conn net.Conn = addressedConn{own: test.to, peer: test.from}
			if test.bound != nil {
				conn = &Conn{Conn: conn, listener: Limit(addressedListener{bound: test.bound}, 1)}
			}

			var c fasthttp.RequestCtx
			c.Init2(conn, nil, false)
			if test.header != "" {
				c.Request.Header.Set(test.header, "127.0.0.1")
			}
			if test.http10 {
				c.Request.Header.SetProtocol("HTTP/1.0")
			}
			if got := IsLocal(&c); got != test.want {
				t.Errorf("IsLocal from %v to %v on the listener %v, with the header %q = %v, want %v",
					test.from, test.to, test.bound, test.header, got, test.want)
			}
		})
	}
}
