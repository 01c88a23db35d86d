package auth

import (
	"log/slog"
	"net/http"
)

// JWK and JWKOf let tests build key sets.
type JWK = jsonWebKey

var JWKOf = jwkOf

// OpenKeyURLVia is like OpenKeyURL but uses the given transport, because synctest
// can't advance its clock during real network I/O.
func OpenKeyURLVia(transport http.RoundTripper, address string, log *slog.Logger) (*KeyURL, error) {
	client := newKeyClient()
	client.Transport = transport
	return openKeyURL(address, client, log)
}

// NewIssuersVia is like NewIssuers but uses the given transport.
func NewIssuersVia(transport http.RoundTripper, log *slog.Logger) *Issuers {
	issuers := NewIssuers(log)
	issuers.client.Transport = transport
	return issuers
}
