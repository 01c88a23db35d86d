//go:build !go1.27 || http2legacy

package h2

import (
	"net/http"

	"golang.org/x/net/http2"
)

// optionsFor names the server that has the settings, because x/net's own server takes them only from here.
func optionsFor(base *http.Server) *http2.ServeConnOpts { //nolint:staticcheck // see NewConn
	return &http2.ServeConnOpts{BaseConfig: base} //nolint:staticcheck // see NewConn
}
