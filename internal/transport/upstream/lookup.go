package upstream

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
)

// lookupResult is what a DNS lookup found.
type lookupResult struct {
	addresses []netip.Addr

	isContainer  bool // true if Docker's name server resolved a name without dots
	isDockerDown bool // true if that server's port was closed; set even if the lookup failed
}

// lookUp returns the addresses of a name in the family ip, ip4 or ip6.
// Its error satisfies isNotFound only if DNS answered every query.
//
// One lookup sends a query for each search domain and address family, and tries the next name server if one fails. Go
// may report "no such host" from one query even though another failed, which would make an outage look like a deletion.
// StrictErrors doesn't cover families, fallback servers or REFUSED, so lookUp counts the unanswered queries itself.
// With a system resolver, as on macOS and Windows, lookUp can't see the queries, so it trusts the result.
func lookUp(ctx context.Context, family, name string) (lookupResult, error) {
	if literal, err := netip.ParseAddr(name); err == nil {
		return lookupResult{addresses: []netip.Addr{literal}}, nil // the resolver would drop an IPv6 zone
	}

	usual := cmp.Or(net.DefaultResolver, new(net.Resolver)) // an embedding app may have replaced it
	queries := queryCounter{dial: usual.Dial}
	if queries.dial == nil {
		queries.dial = new(net.Dialer).DialContext
	}

	resolver := net.Resolver{PreferGo: usual.PreferGo, StrictErrors: usual.StrictErrors, Dial: queries.open}
	addresses, err := resolver.LookupNetIP(ctx, family, name)
	found := lookupResult{
		addresses:    addresses,
		isContainer:  queries.foundContainer.Load(),
		isDockerDown: queries.dockerRefused.Load(),
	}
	if isNotFound(err) && queries.unanswered.Load() > 0 {
		return found, &net.DNSError{Name: name, Err: "no such host, but a name server failed or didn't respond", IsTemporary: true}
	}
	return found, err
}

func isNotFound(err error) bool {
	failure, ok := errors.AsType[*net.DNSError](err)
	return ok && failure.IsNotFound
}

// queryCounter counts the unanswered queries of one lookup. Go's resolver opens a connection for each query.
type queryCounter struct {
	dial       func(ctx context.Context, network, address string) (net.Conn, error)
	unanswered atomic.Int32

	foundContainer atomic.Bool // true if Docker's name server returned a record for a name without dots
	dockerRefused  atomic.Bool // true if the latest query to it found the port closed
}

func (q *queryCounter) open(ctx context.Context, network, address string) (net.Conn, error) {
	q.unanswered.Add(1)
	conn, err := q.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}

	counted := &queryConn{Conn: conn, counter: q, isToDocker: address == dockerDNS}
	if packets, ok := conn.(net.PacketConn); ok { // the resolver checks for this interface to choose the wire format
		return struct {
			*queryConn
			net.PacketConn
		}{counted, packets}, nil
	}
	return counted, nil
}

// Parts of a DNS message's header (RFC 1035, section 4.1.1).
const (
	headerSize    = 12
	answerCountAt = 6 // offset of ANCOUNT

	flagAuthoritative = 0x04 // AA, in the third byte
	flagRecursion     = 0x80 // RA, in the fourth byte
	codeMask          = 0x0f // the response code, in the fourth byte

	codeNoError   = 0
	codeNameError = 3
)

// queryConn is the connection for one DNS query.
type queryConn struct {
	net.Conn
	counter    *queryCounter
	isToDocker bool
	hasHeader  bool // true once the response's header has been read
}

// Read checks the response code in the header. Over TCP, the resolver reads the two-byte length prefix separately, so
// with either protocol, the first read long enough to hold a header starts with it.
func (c *queryConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.isToDocker {
		c.counter.dockerRefused.Store(errors.Is(err, syscall.ECONNREFUSED))
	}

	if n >= headerSize && !c.hasHeader {
		c.hasHeader = true
		if c.isToDocker && resolvesSingleLabel(b[:n]) {
			c.counter.foundContainer.Store(true)
		}

		isReferral := b[2]&flagAuthoritative == 0 && b[3]&flagRecursion == 0
		if code := b[3] & codeMask; code == codeNameError || (code == codeNoError && !isReferral) {
			c.counter.unanswered.Add(-1)
		}
	}
	return n, err
}

// resolvesSingleLabel reports whether a DNS response has records for a name without dots. It reads the name from the
// response's question, because the resolver may have added a search domain, and Docker only forwards such a name.
func resolvesSingleLabel(response []byte) bool {
	name := response[headerSize:] // each label follows its length, and a length of 0 ends the name
	if len(name) == 0 || binary.BigEndian.Uint16(response[answerCountAt:]) == 0 {
		return false
	}
	secondLabelAt := 1 + int(name[0])
	return secondLabelAt < len(name) && name[secondLabelAt] == 0
}
