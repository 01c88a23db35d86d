package proxy

import (
	"crypto/x509"
	"time"

	"github.com/project-locks/gateway/internal/records/usage"
)

// The tests in package proxy_test use only the public API, and these.

// SetBodyIdleTimeout shortens the idle timeout of bodies and WebSockets.
func (p *Proxy) SetBodyIdleTimeout(d time.Duration) { p.bodyIdleTimeout = d }

// SetLastPartTimeout gives a busy machine more time to finish an upload.
func (p *Proxy) SetLastPartTimeout(d time.Duration) { p.lastPartTimeout = d }

// SetAnswerGrace shortens the time for which an answer outlasts its credential.
func (p *Proxy) SetAnswerGrace(d time.Duration) { p.answerGrace = d }

// KeepTotals counts usage, and reserves small quotas in the store.
func (p *Proxy) KeepTotals(meter *usage.Meter) {
	p.admission.Usage = meter
	p.admission.KeepsTotals = true
}

// TrustUpstream accepts an upstream with this certificate.
func (p *Proxy) TrustUpstream(certificate *x509.Certificate) {
	for _, s := range p.routes().services {
		s.pool.Roots = x509.NewCertPool()
		s.pool.Roots.AddCert(certificate)
	}
}
