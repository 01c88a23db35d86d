package clientconn

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/pires/go-proxyproto"
)

// DeclareBalancer tells the operator how to configure a peer that may be a load balancer. HTTP and TCP load balancers
// need different settings: listing a TCP load balancer in GATEWAY_TRUSTED_PROXIES would let any client forge its
// address.
const DeclareBalancer = "list an HTTP proxy in GATEWAY_TRUSTED_PROXIES, and have it set X-Forwarded-For; " +
	"list a TCP load balancer in GATEWAY_PROXY_PROTOCOL_FROM instead, and have it send the PROXY protocol"

// Warnings about a peer's PROXY header.
const (
	missingHeader = "closed a connection without a PROXY header: enable the PROXY protocol on this peer, " +
		"or remove the peer from GATEWAY_PROXY_PROTOCOL_FROM"
	missingOptionalHeader = "served a connection without a PROXY header, because GATEWAY_PROXY_PROTOCOL_OPTIONAL is set: " +
		"enable the PROXY protocol on this peer, or remove the peer from GATEWAY_PROXY_PROTOCOL_FROM"
	invalidHeader = "closed a connection with an invalid PROXY header: " +
		"configure this peer to send version 1 or 2, or remove it from GATEWAY_PROXY_PROTOCOL_FROM"
	unexpectedHeader = "refused a PROXY header from a peer that isn't listed: " +
		"if it's your load balancer, add it to GATEWAY_PROXY_PROTOCOL_FROM"

	// Anyone on the internet can cause this warning, so it must not advise the operator to trust the peer.
	publicHeader = "refused a PROXY header from a public address (anyone could have sent it): " +
		"if your clients can't connect, see docs/only-proxy.md#when-every-connection-fails"
)

// maxWarnedPeers is the maximum number of PROXY header warnings per warnPause. publicHeader warnings are counted
// separately so that internet traffic can't crowd out the others.
const maxWarnedPeers = 32

// warnedPeers tracks the peers logged within the last warnPause. Warnings are throttled per peer so that a busy load
// balancer doesn't mask warnings about workers that connect directly.
type warnedPeers struct {
	mu       sync.Mutex
	internal []warnedPeer
	public   []warnedPeer // peers that triggered the publicHeader warning
}

type warnedPeer struct {
	address netip.Addr
	at      time.Time
}

// add reports whether a warning about the peer is due and, if so, records the peer.
func (w *warnedPeers) add(address netip.Addr, warning string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	recent := &w.internal
	if warning == publicHeader {
		recent = &w.public
	}

	now := time.Now()
	*recent = slices.DeleteFunc(*recent, func(p warnedPeer) bool { return now.Sub(p.at) >= warnPause })
	isKnown := slices.ContainsFunc(*recent, func(p warnedPeer) bool { return p.address == address })
	if isKnown || len(*recent) == maxWarnedPeers {
		return false
	}

	*recent = append(*recent, warnedPeer{address, now})
	return true
}

func (l *Listener) warnAboutPeer(c net.Conn, warning string) {
	if peer := addressOf(c.RemoteAddr()); l.warnedPeers.add(peer, warning) {
		l.Logger.Warn(warning, "peer", peer.String())
	}
}

// sharedAddresses is the RFC 6598 range, which is neither private nor reachable from the internet. Some cloud providers
// use it for load balancers.
var sharedAddresses = netip.MustParsePrefix("100.64.0.0/10")

// warnIfHeader warns about a PROXY header from a peer that isn't listed in GATEWAY_PROXY_PROTOCOL_FROM. fasthttp will
// refuse the header as a malformed request. External peers trigger a warning only if the PROXY protocol is enabled.
func (l *Listener) warnIfHeader(c net.Conn, start []byte) {
	if !bytes.HasPrefix(start, []byte("PROXY ")) && !bytes.HasPrefix(start, proxyproto.SIGV2) {
		return
	}

	peer := addressOf(c.RemoteAddr())
	expectsHeaders := len(l.ProxyProtocol.From) > 0
	switch {
	case IsInternal(peer), expectsHeaders && sharedAddresses.Contains(peer):
		l.warnAboutPeer(c, unexpectedHeader)
	case expectsHeaders:
		l.warnAboutPeer(c, publicHeader)
	}
}

// IsInternal reports whether address is private or loopback, as load balancer addresses usually are.
func IsInternal(address netip.Addr) bool { return address.IsPrivate() || address.IsLoopback() }
