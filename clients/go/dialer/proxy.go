package dialer

import (
	"net"
	"net/http"
	"net/url"
)

// Proxy is like [http.ProxyFromEnvironment], but also bypasses the proxy for wildcard addresses such as :8080,
// 0.0.0.0:8080 and [::]:8080. Like loopback addresses, these refer to the local machine. A proxy would connect to its
// own host instead, and would see the request's credential.
func Proxy(request *http.Request) (*url.URL, error) {
	host := request.URL.Hostname()
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return nil, nil
	}
	return http.ProxyFromEnvironment(request)
}
