package postgres

// This file picks up changes to the password and CA files, which pgx reads only when it parses the URL.
//
// libpq reads them for each connection. We read them only after a refusal, and keep the new values only if they work.
// That way, a file that is half written, or was updated before the server, can't break a working pool.

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// secrets are the only settings that can change while a pool is open.
type secrets struct {
	password string
	roots    *x509.CertPool
	verifyCA func([][]byte, [][]*x509.Certificate) error // the verifier for sslmode=verify-ca, which keeps its own reference to the roots
}

// trialKey is the context key for secrets that aren't yet known to work.
type trialKey struct{}

// acquire takes a connection from the pool. If the connection is refused and the files have changed, it retries once
// with the new secrets. The pool drops a refusal that arrives after ctx ends, so a rotation goes unnoticed as long as
// every call gives up that early.
func (db *DB) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	used := db.secrets.Load()
	pooled, err := db.pool.Acquire(ctx)
	if err == nil || !isRefusal(err) {
		return pooled, err
	}

	trial := db.reread(used)
	if trial.password == used.password && trial.roots.Equal(used.roots) {
		return nil, err
	}

	pooled, trialErr := db.pool.Acquire(context.WithValue(ctx, trialKey{}, trial))
	if trialErr != nil { // the first error may be the real cause if the files were updated before the server was
		return nil, fmt.Errorf("%w; retrying with the changed password or CA file also failed: %w", err, trialErr)
	}
	return pooled, nil
}

// isRefusal reports whether the server rejected us, or we rejected its CA. Any error code counts, because poolers and
// authentication methods use different codes.
func isRefusal(err error) bool {
	_, isUnknown := errors.AsType[x509.UnknownAuthorityError](err)
	_, isInvalid := errors.AsType[x509.CertificateInvalidError](err) // such as an expired CA
	return Code(err) != "" || isUnknown || isInvalid
}

// reread returns the secrets that the files contain now. It returns used if a file is unusable, or if a service file now
// describes another database.
func (db *DB) reread(used *secrets) *secrets {
	parsed, err := parse(db.url)
	if err != nil {
		return used
	}

	now := parsed.ConnConfig
	first := db.pool.Config().ConnConfig
	isSameServer := now.Host == first.Host && now.Port == first.Port
	isSameLogin := now.Database == first.Database && now.User == first.User
	if !isSameServer || !isSameLogin {
		return used
	}
	return used.updatedFrom(&now.Config)
}

// updatedFrom returns a copy of s with the secrets in c. It keeps any that c lacks.
func (s secrets) updatedFrom(c *pgconn.Config) *secrets {
	s.password = cmp.Or(c.Password, s.password)
	if configs := tlsConfigs(c); len(configs) > 0 && configs[0].RootCAs != nil {
		s.roots = configs[0].RootCAs
		s.verifyCA = configs[0].VerifyPeerCertificate
	}
	return &s
}

// applyTo sets the secrets for one connection attempt. It never turns verification off.
func (s secrets) applyTo(c *pgconn.Config) {
	c.Password = s.password
	for _, config := range tlsConfigs(c) {
		config.RootCAs = s.roots
		if s.verifyCA != nil {
			config.VerifyPeerCertificate = s.verifyCA //nolint:gosec // pgx sets no ClientSessionCache, so no session is resumed
		}
	}
}

// secretsFor returns the secrets for a connection attempt.
func (db *DB) secretsFor(ctx context.Context) *secrets {
	trial, _ := ctx.Value(trialKey{}).(*secrets)
	return cmp.Or(trial, db.secrets.Load())
}

// keepTrial saves the secrets of a successful connection attempt for later attempts.
func (db *DB) keepTrial(ctx context.Context) {
	if trial, ok := ctx.Value(trialKey{}).(*secrets); ok {
		db.secrets.Store(trial)
	}
}

func tlsConfigs(c *pgconn.Config) (configs []*tls.Config) {
	for _, host := range append([]*pgconn.FallbackConfig{{TLSConfig: c.TLSConfig}}, c.Fallbacks...) {
		if host.TLSConfig != nil {
			configs = append(configs, host.TLSConfig)
		}
	}
	return configs
}
