package main

import (
	"context"
	"net"
	"os"
)

// All lookups go to the test's name server.
func init() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", os.Getenv("DNS_SERVER"))
	}}
}
