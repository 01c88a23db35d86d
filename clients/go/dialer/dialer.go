// Package dialer connects to a host even if some of its IP addresses drop all packets, for example when a load balancer
// loses a node. [net.Dialer] tries the addresses in each family sequentially, so a lease can expire while it's still
// waiting on the first. This package overlaps the attempts (Happy Eyeballs, RFC 8305).
//
// The client uses it by default. To use it in a custom transport:
//
//	&http.Transport{DialContext: dialer.DialContext, Proxy: dialer.Proxy}
package dialer

import (
	"cmp"
	"context"
	"net"
	"time"
)

// attemptDelay is how long to wait before trying the next IP address. It allows six attempts before a renewal times
// out, even with the shortest TTL.
const attemptDelay = 250 * time.Millisecond

// DialContext is like [net.Dialer.DialContext]. For the "tcp" network, it tries another IP address every 250 ms without
// canceling earlier attempts, and returns the first connection to succeed.
func DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	var standard net.Dialer
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || network != "tcp" {
		return standard.DialContext(ctx, network, address)
	}

	ips, err := net.DefaultResolver.LookupIPAddr(ctx, host)
	if err == nil && len(ips) == 0 {
		err = &net.AddrError{Err: "no IP address", Addr: host}
	}
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err} // tells callers that nothing was sent
	}

	return race(ctx, alternateFamilies(ips), func(ctx context.Context, ip net.IPAddr) (net.Conn, error) {
		return standard.DialContext(ctx, network, net.JoinHostPort(ip.String(), port))
	})
}

// alternateFamilies interleaves IPv4 and IPv6, since a network often drops all packets of one family.
func alternateFamilies(ips []net.IPAddr) []net.IPAddr {
	prefersIPv4 := ips[0].IP.To4() != nil
	var preferred, others []net.IPAddr
	for _, ip := range ips {
		if isIPv4 := ip.IP.To4() != nil; isIPv4 == prefersIPv4 {
			preferred = append(preferred, ip)
		} else {
			others = append(others, ip)
		}
	}

	var ordered []net.IPAddr
	pairs := min(len(preferred), len(others))
	for i := range pairs {
		ordered = append(ordered, preferred[i], others[i])
	}
	ordered = append(ordered, preferred[pairs:]...)
	return append(ordered, others[pairs:]...)
}

type result struct {
	conn net.Conn
	err  error
}

// race returns the first connection to succeed, or the first error if all attempts fail. When an attempt fails, the
// next one starts immediately.
func race(ctx context.Context, ips []net.IPAddr, dial func(context.Context, net.IPAddr) (net.Conn, error)) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	results := make(chan result, len(ips))
	attempt := func(ip net.IPAddr) {
		conn, err := dial(ctx, ip)
		results <- result{conn, err}
	}

	var firstErr error
	for running := 0; running > 0 || len(ips) > 0; {
		var next <-chan time.Time
		if len(ips) > 0 {
			go attempt(ips[0])
			running++
			ips = ips[1:]
			next = time.After(attemptDelay)
		}

		select {
		case <-next:
		case r := <-results:
			running--
			if r.err == nil {
				go closeLosers(results, running)
				return r.conn, nil
			}
			firstErr = cmp.Or(firstErr, r.err)
		}
	}
	return nil, firstErr
}

// closeLosers closes any connections that the remaining attempts open before cancellation takes effect.
func closeLosers(results <-chan result, count int) {
	for range count {
		if r := <-results; r.err == nil {
			_ = r.conn.Close()
		}
	}
}
