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

// DeclareBalancer is the advice for a peer that may be a load balancer. The kind matters: behind a TCP load balancer
// in GATEWAY_TRUSTED_PROXIES, every client could forge its address.
const DeclareBalancer = "list an HTTP proxy in GATEWAY_TRUSTED_PROXIES, and let it set X-Forwarded-For; " +
	"list a TCP load balancer in GATEWAY_PROXY_PROTOCOL_FROM instead, and let it send the PROXY protocol"

// The warnings about a peer's PROXY header.
const (
	missingHeader = "closed a connection without a PROXY header: " +
		"turn on the PROXY protocol at this peer, or take it out of GATEWAY_PROXY_PROTOCOL_FROM"
	missingOptionalHeader = "served a connection without a PROXY header, which only GATEWAY_PROXY_PROTOCOL_OPTIONAL allows: " +
		"turn on the PROXY protocol at this peer, or take it out of GATEWAY_PROXY_PROTOCOL_FROM"
	invalidHeader = "closed a connection with an invalid PROXY header: " +
		"let this peer send version 1 or 2, or take it out of GATEWAY_PROXY_PROTOCOL_FROM"
	unexpectedHeader = "refused a PROXY header from a peer that isn't listed: " +
		"if it's your load balancer, add it to GATEWAY_PROXY_PROTOCOL_FROM"
)

// maxWarnedPeers limits the warnings about PROXY headers in one warnPause.
const maxWarnedPeers = 32

// warnedPeers remembers the peers that were logged in the last warnPause. Each peer gets its own warning, or a busy load
// balancer would hide the workers that connect directly.
type warnedPeers struct {
	mu     sync.Mutex
	recent []warnedPeer
}

type warnedPeer struct {
	address netip.Addr
	at      time.Time
}

// add reports whether a warning about the peer is due, and if so remembers it.
func (w *warnedPeers) add(address netip.Addr) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	now := time.Now()
	w.recent = slices.DeleteFunc(w.recent, func(p warnedPeer) bool { return now.Sub(p.at) >= warnPause })
	isKnown := slices.ContainsFunc(w.recent, func(p warnedPeer) bool { return p.address == address })
	if isKnown || len(w.recent) == maxWarnedPeers {
		return false
	}

	w.recent = append(w.recent, warnedPeer{address, now})
	return true
}

func (l *Listener) warnAboutPeer(c net.Conn, warning string) {
	if peer := addressOf(c.RemoteAddr()); l.warnedPeers.add(peer) {
		l.Logger.Warn(warning, "peer", peer.String())
	}
}

// warnIfHeader warns if an unlisted peer begins with a PROXY header, which the server refuses as a malformed request.
// Peers on the internet get no warning, because it would advise the operator to trust them.
func (l *Listener) warnIfHeader(c net.Conn, start []byte) {
	isHeader := bytes.HasPrefix(start, []byte("PROXY ")) || bytes.HasPrefix(start, proxyproto.SIGV2)
	if isHeader && IsInternal(addressOf(c.RemoteAddr())) {
		l.warnAboutPeer(c, unexpectedHeader)
	}
}

// IsInternal reports whether an address is private or loopback, as that of a load balancer usually is.
func IsInternal(address netip.Addr) bool { return address.IsPrivate() || address.IsLoopback() }
