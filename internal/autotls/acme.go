package autotls

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"

	"github.com/project-locks/gateway/internal/setup/build"
)

// authority is a certificate authority (CA). Either method may return a [rateLimitError].
type authority interface {
	// order returns a new PEM-encoded chain and its private key. The error may match errAccountRefused.
	order(ctx context.Context, request orderRequest) (chainAndKey string, err error)

	// advise asks the CA when to renew a certificate. The error matches [errors.ErrUnsupported] if the CA doesn't offer
	// renewal information.
	advise(ctx context.Context, leaf *x509.Certificate) (advice, error)
}

type orderRequest struct {
	name       string
	accountKey []byte
	replaces   *x509.Certificate // may be nil
}

var errAccountRefused = errors.New("the CA rejected the account, so the next attempt will use a new one")

// rateLimitError wraps the error from a call in which the CA responded with 429 and Retry-After.
type rateLimitError struct {
	error
	retryAfter time.Duration
}

func (e rateLimitError) Unwrap() error { return e.error }

// acmeAuthority is an authority that speaks ACME (RFC 8555).
type acmeAuthority struct {
	directory    string
	newTransport func() *http.Transport
}

func (a acmeAuthority) order(ctx context.Context, request orderRequest) (chainAndKey string, err error) {
	client, session := a.connect(request.name)
	defer session.end(&err)

	directory, err := client.GetDirectory(ctx)
	if err != nil {
		return "", fmt.Errorf("can't read the directory at GATEWAY_ACME_URL: %w", err)
	}
	if directory.RenewalInfo == "" { // only CAs that offer renewal information support "replaces"
		request.replaces = nil
	}

	registered, err := register(ctx, client, request.accountKey)
	if err != nil {
		return "", err
	}

	key := newKey()
	csr, err := acmez.NewCSR(parseKey(key), []string{request.name})
	if err != nil {
		return "", err
	}
	chains, err := client.ObtainCertificate(ctx, acmez.OrderParameters{
		Account: registered, Identifiers: []acme.Identifier{{Type: "dns", Value: request.name}},
		CSR: acmez.StaticCSR(csr), Replaces: request.replaces,
	})
	if err != nil {
		return "", err
	}

	// The first chain is the CA's preferred one.
	if len(chains) == 0 || len(chains[0].ChainPEM) > maxResponseBytes {
		return "", errors.New("the certificate chain from the CA is missing or too long")
	}
	return fmt.Sprintf("%s\n%s", chains[0].ChainPEM, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})), nil
}

// register returns the account for key, creating it if the CA has never seen the key or has forgotten it.
func register(ctx context.Context, client *acmez.Client, key []byte) (acme.Account, error) {
	registered, err := client.NewAccount(ctx, acme.Account{PrivateKey: parseKey(key), TermsOfServiceAgreed: true})
	problem, _ := errors.AsType[acme.Problem](err)
	switch {
	case problem.Type == acme.ProblemTypeUnauthorized:
		return registered, fmt.Errorf("%w: %w", errAccountRefused, err)
	case err != nil:
		return registered, fmt.Errorf("can't register an account: %w", err)
	case registered.Status != acme.StatusValid:
		return registered, fmt.Errorf("%w: its status is %q", errAccountRefused, registered.Status)
	}
	return registered, nil
}

func (a acmeAuthority) advise(ctx context.Context, leaf *x509.Certificate) (given advice, err error) {
	client, session := a.connect(leaf.DNSNames...)
	defer session.end(&err)

	info, err := client.GetRenewalInfo(ctx, leaf)
	if errors.Is(err, acme.ErrUnsupported) {
		return advice{}, errors.ErrUnsupported
	}
	if err != nil {
		return advice{}, err
	}

	given = advice{start: info.SuggestedWindow.Start, end: info.SuggestedWindow.End, renewAt: info.SelectedTime}
	if info.RetryAfter != nil {
		given.askAt = *info.RetryAfter
	}
	return given, nil
}

// connect returns a client for a single call concerning the given names. The caller must end the session.
func (a acmeAuthority) connect(names ...string) (*acmez.Client, *session) {
	s := &session{transport: a.newTransport(), names: names}
	return &acmez.Client{
		Client: &acme.Client{
			Directory: a.directory, UserAgent: "project-locks-gateway/" + build.Version, PollInterval: pollInterval,
			HTTPClient: &http.Client{Transport: s, Timeout: requestTimeout},
		},
		ChallengeSolvers: map[string]acmez.Solver{acme.ChallengeTypeHTTP01: alwaysReady{}},
	}, s
}

// alwaysReady is a no-op challenge solver. No setup is needed because the redirect listener responds to any token.
type alwaysReady struct{}

func (alwaysReady) Present(context.Context, acme.Challenge) error { return nil }
func (alwaysReady) CleanUp(context.Context, acme.Challenge) error { return nil }

// thumbprintOf returns the key's thumbprint, which identifies the account in a challenge response.
func thumbprintOf(accountKey []byte) string {
	key := parseKey(accountKey)
	if key == nil {
		return ""
	}

	thumbprint, _ := (&acme.Account{PrivateKey: key}).Thumbprint() // can't fail for this kind of key
	return thumbprint
}
