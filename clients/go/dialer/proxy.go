package dialer

import (
	"net"
	"net/http"
	"net/url"
)

// Proxy is like [http.ProxyFromEnvironment], but also bypasses the proxy for wildcard addresses such as :8080,
// 0.0.0.0:8080 and [::]:8080. Like loopback addresses, these refer to the local machine. Sending such a request through
// a proxy would deliver it to the proxy's machine and expose its credential.
func Proxy(request *http.Request) (*url.URL, error) {
	host := request.URL.Hostname()
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return nil, nil
	}
	return http.ProxyFromEnvironment(request)
}
