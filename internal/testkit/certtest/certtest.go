// Package certtest creates TLS certificates for tests. Call [Valid], or [New] to choose the expiry.
package certtest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"
)

// Pair is a PEM-encoded self-signed certificate and its key.
type Pair struct {
	Cert, Key string
	Serial    string // serial number, in hexadecimal
}

// New creates a pair for 127.0.0.1 with a one-year lifetime that ends at the given time.
func New(t testing.TB, until time.Time) Pair {
	t.Helper()
	return create(t, until.AddDate(-1, 0, 0), until)
}

func create(t testing.TB, from, until time.Time) Pair {
	t.Helper()
	public, private, keyErr := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		NotBefore: from, NotAfter: until,
		DNSNames: []string{"gateway.example"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true,
	}

	cert, certErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	parsed, parseErr := x509.ParseCertificate(cert)
	key, encodeErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(keyErr, certErr, parseErr, encodeErr); err != nil {
		t.Fatal(err)
	}

	return Pair{
		Cert:   string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})),
		Key:    string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
		Serial: Serial(parsed),
	}
}

// Serial returns a certificate's serial number in the format that [Pair] uses.
func Serial(certificate *x509.Certificate) string {
	return fmt.Sprintf("%X", certificate.SerialNumber.Bytes())
}

// Valid creates a pair that expires in a day. Half of its lifetime remains, so it doesn't trigger an expiry warning.
func Valid(t testing.TB) Pair {
	t.Helper()
	return create(t, time.Now().AddDate(0, 0, -1), time.Now().AddDate(0, 0, 1))
}
