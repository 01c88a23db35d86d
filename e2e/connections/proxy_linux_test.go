package connections

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
)

// useProxy gives the worker a forward proxy and breaks its name server, so that it can't bypass the proxy.
func (n *network) useProxy() {
	proxy := "http://" + n.listen(n.serveProxy)
	broken := n.listen(func(net.Conn) {})
	_, brokenPort, _ := net.SplitHostPort(broken)
	n.environ = append(n.environ, "DNS_SERVER="+broken, "NAMES_PORT="+brokenPort)
	n.environ = append(n.environ, "HTTP_PROXY="+proxy, "HTTPS_PROXY="+proxy, "NODE_USE_ENV_PROXY=1")
}

// serveProxy relays a connection's bytes to a balancer. With TLS, it first responds to a CONNECT.
func (n *network) serveProxy(client net.Conn) {
	isTunnel := n.tls != nil
	if isTunnel {
		if _, err := http.ReadRequest(bufio.NewReader(client)); err != nil {
			return
		}
	}

	server, err := n.dialBalancer()
	if err != nil {
		fmt.Fprint(client, "HTTP/1.1 503 Service Unavailable\r\n\r\n")
		return
	}
	if isTunnel {
		fmt.Fprint(client, "HTTP/1.1 200 OK\r\n\r\n")
	}

	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

func (n *network) dialBalancer() (net.Conn, error) {
	found := n.lookUp()
	if len(found) == 0 {
		return nil, errors.New("unknown host")
	}
	return new(net.Dialer).DialContext(n.t.Context(), "tcp", net.JoinHostPort(found[0], n.port))
}
