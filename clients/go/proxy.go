package locks

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
)

const proxyWantsPassword = "The proxy needs a valid user and password: put them in its URL."

// viaProxy returns " through the proxy HOST" for a message, or "" if the client connects directly.
func (c *Client) viaProxy() string {
	roundTripper := c.HTTPClient.Transport
	if roundTripper == nil {
		roundTripper = http.DefaultTransport
	}
	transport, ok := roundTripper.(*http.Transport)
	gateway, err := url.Parse(c.url)
	if !ok || transport.Proxy == nil || err != nil {
		return ""
	}

	proxy, err := transport.Proxy(&http.Request{URL: gateway, Host: gateway.Host, Header: http.Header{}})
	if proxy == nil || err != nil {
		return ""
	}

	// A password with one of / ? # ends the host early, so the host may be a part of the password.
	if strings.Contains(proxy.Path+proxy.RawQuery+proxy.Fragment, "@") {
		return " through a proxy with an invalid URL (percent-encode its password)"
	}
	return " through the proxy " + proxy.Host
}

// annotateProxy names the proxy in an error response, unless that comes from the gateway.
func (c *Client) annotateProxy(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && !isFromGateway(err) {
		e.viaProxy = c.viaProxy()
	}
	return err
}

// checkTunnel turns a proxy's refusal to connect into an [*Error]. net/http would drop its status.
func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	return tunnelError(response.StatusCode)
}

func tunnelError(status int) *Error {
	e := &Error{Status: status, Message: "The proxy didn't connect to the gateway: " + http.StatusText(status), noTunnel: true}
	if status == http.StatusProxyAuthRequired {
		e.Message = proxyWantsPassword
	}
	return e
}

// asTunnelError finds a proxy's refusal in the error of a transport.
func asTunnelError(err error) (*Error, bool) {
	if err.Error() == http.StatusText(http.StatusProxyAuthRequired) { // a transport without checkTunnel returns only this text
		return tunnelError(http.StatusProxyAuthRequired), true
	}
	return errors.AsType[*Error](err)
}

// isSOCKSRefusal reports whether a SOCKS proxy wants another password. net/http has no type for that.
func isSOCKSRefusal(err error) bool {
	e, ok := errors.AsType[*net.OpError](err)
	return ok && e.Op == "socks connect" && strings.Contains(e.Err.Error(), "authentication")
}

// stoppedAtProxy reports whether it's certain that a proxy hasn't passed the request on.
func stoppedAtProxy(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.noTunnel || e.Status == http.StatusProxyAuthRequired
	}
	e, ok := errors.AsType[*net.OpError](err)
	return ok && (e.Op == "proxyconnect" || e.Op == "socks connect")
}
