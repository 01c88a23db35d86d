package clientconn

import (
	"net"
	"testing"

	"github.com/valyala/fasthttp"
)

// addressedConn is a connection to 192.0.2.1.
type addressedConn struct {
	net.Conn
	peer net.Addr
}

func (c addressedConn) RemoteAddr() net.Addr { return c.peer }
func (addressedConn) LocalAddr() net.Addr    { return &net.TCPAddr{IP: net.ParseIP("192.0.2.1")} }

func TestIsLocal_ExcludesOtherMachinesAndProxies(t *testing.T) {
	tcp := func(ip string) net.Addr { return &net.TCPAddr{IP: net.ParseIP(ip)} }
	for name, test := range map[string]struct {
		peer   net.Addr
		header string
		http10 bool
		want   bool
	}{
		"loopback":                  {peer: tcp("127.0.0.1"), want: true},
		"IPv6 loopback":             {peer: tcp("::1"), want: true},
		"the machine's own address": {peer: tcp("192.0.2.1"), want: true},
		"Unix socket":               {peer: &net.UnixAddr{}, want: true},
		"another machine":           {peer: tcp("192.0.2.2")},
		"haproxy":                   {peer: tcp("127.0.0.1"), header: "X-Forwarded-For"},
		"nginx":                     {peer: &net.UnixAddr{}, header: "X-Real-IP"},
		"nginx at its defaults":     {peer: tcp("127.0.0.1"), http10: true},
		"a standard proxy":          {peer: tcp("127.0.0.1"), header: "Forwarded"},
	} {
		t.Run(name, func(t *testing.T) {
			var c fasthttp.RequestCtx
			c.Init2(addressedConn{peer: test.peer}, nil, false)
			if test.header != "" {
				c.Request.Header.Set(test.header, "127.0.0.1")
			}
			if test.http10 {
				c.Request.Header.SetProtocol("HTTP/1.0")
			}
			if got := IsLocal(&c); got != test.want {
				t.Errorf("IsLocal from %v with the header %q = %v, want %v", test.peer, test.header, got, test.want)
			}
		})
	}
}
