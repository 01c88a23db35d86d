package configs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"time"

	"github.com/project-locks/gateway/internal/setup/input"
)

func (p *problems) checkRedis(s *Settings) {
	p.checkRedisMode(s)
	p.checkRedisTLS(s)
	p.checkRedisOptions("GATEWAY_STORE", s.Store)
	p.checkRedisOptions("GATEWAY_RATE_LIMIT_STORE", s.RateLimitStore)
	p.checkRedisOptions("GATEWAY_AUDIT_HISTORY", s.AuditHistory.URL)

	if s.RedisMinReplicas < 0 || s.RedisMinReplicas > 100 {
		p.add("GATEWAY_REDIS_MIN_REPLICAS", "%d is out of range; use 0 to 100", s.RedisMinReplicas)
	}
	if s.RedisRecovery != 0 && (s.RedisRecovery < 500*time.Millisecond || s.RedisRecovery > time.Minute) {
		p.add("GATEWAY_REDIS_RECOVERY", "%v is out of range; use 500ms to 1m, or 0 to turn recovery off", s.RedisRecovery)
	}
}

// checkRedisTLS sets s.RedisTLS, if any of the settings for Redis's TLS files is set.
func (p *problems) checkRedisTLS(s *Settings) {
	if s.RedisTLSCA == "" && s.RedisTLSCert == "" && s.RedisTLSKey == "" {
		return
	}
	s.RedisTLS = &tls.Config{
		MinVersion:   tls.VersionTLS12,
		RootCAs:      parseFile(p, "GATEWAY_REDIS_TLS_CA", s.RedisTLSCA, parseAuthorities),
		Certificates: p.readKeyPair("GATEWAY_REDIS_TLS_CERT", s.RedisTLSCert, "GATEWAY_REDIS_TLS_KEY", s.RedisTLSKey),
	}
}

func parseAuthorities(data []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(input.Text(data)) {
		return nil, errors.New("the file has no certificate; use PEM, which starts with -----BEGIN CERTIFICATE-----")
	}
	return pool, nil
}

// checkRedisMode checks that GATEWAY_REDIS_MODE fits the URL in GATEWAY_STORE.
func (p *problems) checkRedisMode(s *Settings) {
	const name = "GATEWAY_REDIS_MODE"
	p.oneOf(name, s.RedisMode, "single", "sentinel", "cluster")
	if p.about["GATEWAY_STORE"] || s.RedisMode == "single" { // an invalid URL has its own error, and the default mode fits every store
		return
	}

	if s.Store.Scheme != SchemeRedis && s.Store.Scheme != SchemeRediss {
		p.add(name, "%q needs a redis:// or rediss:// URL in GATEWAY_STORE; change the URL, or unset the mode", s.RedisMode)
		return
	}
	if s.RedisMode == "sentinel" && s.Store.option("master_name") == "" {
		p.add("GATEWAY_STORE", "the name of the sentinels' master is missing; add ?master_name=NAME, and join options with &")
	}
}
