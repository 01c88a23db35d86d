//go:build go1.27 && !http2legacy

package h2

import (
	"net/http"

	"golang.org/x/net/http2"
)

// optionsFor leaves BaseConfig unset. As of Go 1.27, setting it makes x/net use a copy of the base server. Conn.GoAway
// shuts down only the original, so it would have no effect.
func optionsFor(base *http.Server) *http2.ServeConnOpts { //nolint:staticcheck // see NewConn
	return &http2.ServeConnOpts{Handler: base.Handler} //nolint:staticcheck // see NewConn
}
