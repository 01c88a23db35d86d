//go:build go1.27 && !http2legacy

package h2

import (
	"net/http"

	"golang.org/x/net/http2"
)

// optionsFor leaves BaseConfig out. Since Go 1.27, x/net would serve with a copy of it, which GoAway can't reach.
func optionsFor(base *http.Server) *http2.ServeConnOpts { //nolint:staticcheck // see NewConn
	return &http2.ServeConnOpts{Handler: base.Handler} //nolint:staticcheck // see NewConn
}
