package open

import (
	"crypto/x509"
	"fmt"
	"time"

	"github.com/project-locks/gateway/configs"
)

// Leaf returns the current leaf certificate, or nil if TLS is off.
func Leaf(c *configs.Certificate) *x509.Certificate {
	current, _ := c.Get(nil) // never fails
	if current == nil {
		return nil
	}
	return current.Leaf
}

// CheckCertificate returns an error if the public listener's certificate has expired or isn't valid yet. It checks only
// the leaf. An expired intermediate may be harmless, because clients may be able to build another chain to a CA.
func CheckCertificate(c *configs.Certificate) error {
	leaf := Leaf(c)
	if leaf == nil {
		return nil
	}

	switch now := time.Now(); {
	case now.After(leaf.NotAfter):
		return fmt.Errorf("GATEWAY_TLS_CERT expired at %s UTC", leaf.NotAfter.UTC().Format(time.DateTime))
	case now.Before(leaf.NotBefore):
		return fmt.Errorf("GATEWAY_TLS_CERT isn't valid before %s UTC", leaf.NotBefore.UTC().Format(time.DateTime))
	}
	return nil
}

// CertificateWarnings returns a warning if the public listener's certificate is about to expire. The threshold matches
// the GatewayCertificateExpiring alert: 14 days or a quarter of the certificate's lifetime, whichever is shorter.
func CertificateWarnings(c *configs.Certificate) []string {
	leaf := Leaf(c)
	if leaf == nil {
		return nil
	}

	threshold := min(14*24*time.Hour, leaf.NotAfter.Sub(leaf.NotBefore)/4)
	if left := time.Until(leaf.NotAfter); left <= 0 || left >= threshold {
		return nil
	}
	return []string{fmt.Sprintf("GATEWAY_TLS_CERT: expires at %s UTC; "+
		"renew the files in GATEWAY_TLS_CERT and GATEWAY_TLS_KEY (no restart is needed)", leaf.NotAfter.UTC().Format(time.DateTime))}
}
