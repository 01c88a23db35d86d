//go:build !go1.27 || http2legacy

package h2

import (
	"net/http"

	"golang.org/x/net/http2"
)

// optionsFor passes base as BaseConfig, the only place x/net's own server reads its settings from.
func optionsFor(base *http.Server) *http2.ServeConnOpts { //nolint:staticcheck // see NewConn
	return &http2.ServeConnOpts{BaseConfig: base} //nolint:staticcheck // see NewConn
}
