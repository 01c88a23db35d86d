package proxy

import (
	"context"
	"crypto/x509"
	"net"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/quota/reservations"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/spool"
)

// This file exports internals for the tests in package proxy_test, which otherwise use only exported names.

// SetBodyIdleTimeout shortens the idle timeout for bodies and WebSockets. It doesn't override a configured SendTimeout.
func (p *Proxy) SetBodyIdleTimeout(d time.Duration) {
	p.bodyIdleTimeout = d
	p.defaultSendTimeout = d
}

// IsWriting reports whether any exchange is writing a response body to its client.
func (p *Proxy) IsWriting() bool {
	return len(p.exchanges.matching(func(x *exchange) bool { return x.writingSince.Load() != 0 })) > 0
}

// BlameClients records that each exchange was ended by its client, as the supervisor does when it finds a reset stream.
func (p *Proxy) BlameClients() {
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		x.lifetime.SetEndedBy(eventcode.ByClient, "")
	}
}

// ExpireWriteDeadlines expires the write deadline on each exchange's client connection. A short idle timeout would do
// that too, but on a busy machine it could expire before the last write rather than after it.
func (p *Proxy) ExpireWriteDeadlines() {
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		_ = x.clientConn.SetWriteDeadline(time.Now().Add(-time.Hour))
	}
}

// ExpireResponseTimeouts times out every exchange that is still waiting for a response. The supervisor then cancels them.
func (p *Proxy) ExpireResponseTimeouts() {
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		if x.deadline.Load() != 0 {
			x.deadline.Store(1)
		}
	}
}

// SetLastPartTimeout gives a busy machine more time to finish an upload.
func (p *Proxy) SetLastPartTimeout(d time.Duration) { p.lastPartTimeout = d }

// SetPostStreamGrace shortens how long an event stream for a non-GET request may outlive its credential.
func (p *Proxy) SetPostStreamGrace(d time.Duration) { p.postStreamGrace = d }

// KeepTotals turns on usage metering and makes the proxy reserve small quotas in the store.
func (p *Proxy) KeepTotals(meter *usage.Meter) {
	p.admission.Usage = meter
	p.admission.Tracker = reservations.NewTracker(p.admission.Store, p.admission.StoreTimeout)
	p.admission.Store = p.admission.Tracker
}

// TrustUpstream makes the proxy trust the given upstream certificate.
func (p *Proxy) TrustUpstream(certificate *x509.Certificate) {
	for _, s := range p.routes().services {
		s.pool.Roots = x509.NewCertPool()
		s.pool.Roots.AddCert(certificate)
	}
}

// DialWithoutTimeout keeps a busy machine from making an instance look unreachable.
func (p *Proxy) DialWithoutTimeout() {
	for _, s := range p.routes().services {
		s.pool.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			return new(net.Dialer).DialContext(context.WithoutCancel(ctx), network, address)
		}
	}
}

// Abandoned returns the number of exchanges that are still running after their clients disconnected.
func (p *Proxy) Abandoned() (count int) {
	for _, s := range p.routes().services {
		for k := range s.abandoned {
			count += int(s.abandoned[k].Used())
		}
	}
	return count
}

func (p *Proxy) withID(id string) []*exchange {
	return p.exchanges.matching(func(x *exchange) bool { return x.record.RequestID == id })
}

// IsInProgress reports whether the request with this ID is still in flight.
func (p *Proxy) IsInProgress(id string) bool { return len(p.withID(id)) > 0 }

// CloseClient closes the gateway's end of a request's connection.
func (p *Proxy) CloseClient(id string) { _ = p.withID(id)[0].clientConn.Close() }

// Spool returns the spool that holds the buffered bodies.
func (p *Proxy) Spool() *spool.Spool { return p.spool }

// SetSpool replaces the spool. Call it before the first request.
func (p *Proxy) SetSpool(s *spool.Spool) { p.spool = s }

// SetMaxDescriptors lowers the limit on upstream connections and temporary files. Call it before the first request.
func (p *Proxy) SetMaxDescriptors(limit int) { p.tally = shares.NewTally(limit) }

// AwaitedBodies returns the number of exchanges that are waiting for their clients to send more of a body.
func (p *Proxy) AwaitedBodies() int {
	return len(p.exchanges.matching(func(x *exchange) bool { return x.deadline.Load() == 0 && !x.usesSlots.Load() }))
}

// Uncounted returns the number of requests that were subject to a quota but were forwarded without being counted.
func (p *Proxy) Uncounted() int64 { return p.admission.Uncounted.Load() }
