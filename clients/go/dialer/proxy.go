package dialer

import (
	"net"
	"net/http"
	"net/url"
)

// Proxy is like [http.ProxyFromEnvironment], but treats a wildcard address like :8080, 0.0.0.0:8080 or [::]:8080 as
// loopback, which has no proxy. Connecting to such an address reaches this machine. A proxy would connect to itself
// instead, and see the request's credential.
func Proxy(request *http.Request) (*url.URL, error) {
	host := request.URL.Hostname()
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return nil, nil
	}
	return http.ProxyFromEnvironment(request)
}
