//go:build go1.27 && !http2legacy

package h2

import (
	"net/http"

	"golang.org/x/net/http2"
)

// optionsFor omits BaseConfig. As of Go 1.27, x/net would serve from a copy of it, which GoAway couldn't shut down.
func optionsFor(base *http.Server) *http2.ServeConnOpts { //nolint:staticcheck // see NewConn
	return &http2.ServeConnOpts{Handler: base.Handler} //nolint:staticcheck // see NewConn
}
