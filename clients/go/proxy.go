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

// viaProxy returns " through the proxy HOST" for use in error messages, or "" if the client connects directly.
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

	// If the password contains an unescaped /, ? or #, part of it may have been parsed as the host, so don't print the host.
	if strings.Contains(proxy.Path+proxy.RawQuery+proxy.Fragment, "@") {
		return " through a proxy with an invalid URL (percent-encode its password)"
	}
	return " through the proxy " + proxy.Host
}

// annotateProxy adds the proxy's name to an error response that didn't come from the gateway.
func (c *Client) annotateProxy(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && !isFromGateway(err) {
		e.viaProxy = c.viaProxy()
	}
	return err
}

// checkTunnel turns a proxy's refusal to connect into an [*Error]. Otherwise net/http would discard the status code.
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

// asTunnelError extracts a proxy's refusal to connect from a transport error.
func asTunnelError(err error) (*Error, bool) {
	if err.Error() == http.StatusText(http.StatusProxyAuthRequired) { // a transport without checkTunnel returns only this text
		return tunnelError(http.StatusProxyAuthRequired), true
	}
	return errors.AsType[*Error](err)
}

// isSOCKSRefusal reports whether err is a SOCKS authentication failure, for which net/http has no error type.
func isSOCKSRefusal(err error) bool {
	e, ok := errors.AsType[*net.OpError](err)
	return ok && e.Op == "socks connect" && strings.Contains(e.Err.Error(), "authentication")
}

// stoppedAtProxy reports whether err proves that a proxy didn't forward the request.
func stoppedAtProxy(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.noTunnel || e.Status == http.StatusProxyAuthRequired
	}
	e, ok := errors.AsType[*net.OpError](err)
	return ok && (e.Op == "proxyconnect" || e.Op == "socks connect")
}
