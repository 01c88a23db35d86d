package autotls

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// state holds the account and certificates for one CA. It's stored in both the file and the shared row.
type state struct {
	Account account          `json:"account"`
	Names   map[string]entry `json:"names"`
}

// account is an ACME account. The CA identifies it by its key.
type account struct {
	Key        []byte `json:"key"`        // the private key, in PKCS #8
	Generation int    `json:"generation"` // number of times the account has been replaced
}

// entry is the shared state for one domain name.
type entry struct {
	PEM      string    `json:"pem,omitempty"` // the chain and the private key
	Expires  time.Time `json:"expires,omitzero"`
	Obtained time.Time `json:"obtained,omitzero"` // decides which certificate is newer, since some CAs round NotBefore
	Changed  time.Time `json:"changed,omitzero"`

	IsOrdering bool      `json:"ordering,omitempty"`
	HeldUntil  time.Time `json:"held_until,omitzero"` // no orders before this; set during an order and after a success or 429

	Failures    int       `json:"failures,omitempty"`    // failed orders since the last success
	Cause       string    `json:"cause,omitempty"`       // why the last order failed
	PausedUntil time.Time `json:"paused_until,omitzero"` // end of the backoff; skipped on startup or reload
}

// with returns a copy of s merged with other. Newer values win, and s wins ties.
func (s state) with(other state) state {
	if s.Account.Key == nil || other.Account.Generation > s.Account.Generation {
		s.Account = other.Account
	}

	names := map[string]entry{}
	maps.Copy(names, s.Names)
	for name, theirs := range other.Names {
		if theirs.isNewerThan(names[name]) {
			names[name] = theirs
		}
	}
	s.Names = names
	return s
}

func (e entry) isNewerThan(other entry) bool {
	return cmp.Or(e.Obtained.Compare(other.Obtained), e.Changed.Compare(other.Changed)) > 0
}

func (s state) clone() state { return s.with(state{}) }

// set replaces an entry and advances its Changed time so that it wins a merge with the old one.
func (s state) set(name string, e entry) {
	e.Changed = nowButAfter(s.Names[name].Changed)
	s.Names[name] = e
}

// unusedTime is how long an entry with no valid certificate must go unchanged to be considered unused. If any gateway
// still used the name, its retries would update the entry at least once a day.
const unusedTime = 7 * 24 * time.Hour

// forgetUnused deletes entries for names that no gateway appears to use anymore. Names in own are always kept.
func (s state) forgetUnused(own []string) {
	maps.DeleteFunc(s.Names, func(name string, e entry) bool {
		return time.Since(latest(e.Expires, e.Changed)) > unusedTime && !slices.Contains(own, name)
	})
}

// nowButAfter returns the current time, or a time just after t if t came from a clock that is ahead.
func nowButAfter(t time.Time) time.Time { return latest(time.Now().UTC(), t.Add(time.Nanosecond)) }

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

func (s state) encode() []byte {
	text, _ := json.Marshal(s) // can't fail for these types
	return text
}

func parsePEM(chainAndKey string) (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair([]byte(chainAndKey), []byte(chainAndKey))
	if err != nil {
		return nil, err
	}
	return &pair, nil
}

// newKey returns a private key in PKCS #8.
func newKey() []byte {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // neither call can fail for this curve
	der, _ := x509.MarshalPKCS8PrivateKey(key)
	return der
}

// parseKey parses a key created by newKey. It returns nil for any other kind of input.
func parseKey(der []byte) crypto.Signer {
	parsed, _ := x509.ParsePKCS8PrivateKey(der)
	if key, ok := parsed.(*ecdsa.PrivateKey); ok && key.Curve == elliptic.P256() {
		return key
	}
	return nil
}
