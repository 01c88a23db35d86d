package auth

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"reflect"
	"sync"
	"sync/atomic"
)

// Issuers holds the accepted identity providers. Like a [KeyURL], it keeps their key sets up to date until Close is
// called. All methods are safe for concurrent use.
type Issuers struct {
	log    *slog.Logger
	client *http.Client

	replaceMu sync.Mutex // serializes table replacements
	table     atomic.Pointer[issuerTable]
}

// issuerTable is a snapshot of the issuer list. It's immutable once in use.
type issuerTable struct {
	list   []Issuer
	byName map[string]*listedIssuer
}

type listedIssuer struct {
	Issuer
	keys issuerKeys
}

// issuerKeys is a key set that may change: a *KeyURL or a *keyFile.
type issuerKeys interface {
	// current returns the last good set, or nil. Each new set has a new pointer.
	current() *keyring
	// lookUp returns the key set to verify a token with. The set either contains the named key or is recent enough to
	// prove that the key doesn't exist. If neither is true yet, lookUp returns a Refusal whose Unavailable field is
	// true.
	lookUp(name keyName) (*keyring, error)
	// noteBadSignature is called after a bad signature, which may mean that the issuer has reused a key id for a new key. It
	// may load a new set.
	noteBadSignature()

	Refresh()
	Status() KeyURLStatus
	Close() error
}

// NewIssuers returns an empty list of issuers.
func NewIssuers(log *slog.Logger) *Issuers { return &Issuers{log: log, client: newKeyClient()} }

var noIssuers issuerTable

func (s *Issuers) current() *issuerTable {
	if s == nil {
		return &noIssuers
	}
	return cmp.Or(s.table.Load(), &noIssuers)
}

// Set replaces all issuers, or keeps the old ones on error. The caller must not modify list afterwards. An issuer keeps
// its keys unless its key URL or file name changed.
//
// Set reads key files immediately but fetches key URLs in the background. Until a fetch finishes, verifying one of that
// issuer's tokens may block for up to a second.
func (s *Issuers) Set(list []Issuer) error {
	table := &issuerTable{list: list, byName: make(map[string]*listedIssuer, len(list))}
	for _, issuer := range list {
		if err := issuer.Check(); err != nil {
			return fmt.Errorf("issuer %q: %w", issuer.Name, err)
		}
		if table.byName[issuer.Name] != nil {
			return fmt.Errorf("issuer %q: listed twice; remove one", issuer.Name)
		}
		table.byName[issuer.Name] = &listedIssuer{Issuer: issuer}
	}
	return s.replace(table)
}

// replace opens the new table's key sets, installs the table and closes any key sets that are no longer used. On error,
// it keeps the old table.
func (s *Issuers) replace(table *issuerTable) error {
	s.replaceMu.Lock()
	defer s.replaceMu.Unlock()

	old := s.current()
	if reflect.DeepEqual(table.list, old.list) {
		return nil // a new table would invalidate every cached credential
	}

	for _, issuer := range table.list {
		keys, err := s.openKeys(issuer, old.byName[issuer.Name])
		if err != nil {
			table.closeKeys(old)
			return fmt.Errorf("issuer %q: %w", issuer.Name, err)
		}
		table.byName[issuer.Name].keys = keys
	}

	s.table.Store(table)
	old.closeKeys(table)
	return nil
}

// openKeys opens an issuer's key set. If the URL and file name are unchanged, it reuses the key set of the issuer's old
// entry, which may be nil.
func (s *Issuers) openKeys(issuer Issuer, old *listedIssuer) (issuerKeys, error) {
	switch {
	case old != nil && old.JWKSURL == issuer.JWKSURL && old.JWKSFile == issuer.JWKSFile:
		return old.keys, nil
	case issuer.JWKSFile != "":
		return openKeyFile(issuer.JWKSFile, issuer.keySource().logger(s.log))
	}
	keys, _ := startKeyURL(issuer.keySource(), s.client, s.log)
	return keys, nil
}

// closeKeys closes the key sets that the other table doesn't use.
func (t *issuerTable) closeKeys(other *issuerTable) {
	for name, issuer := range t.byName {
		isShared := other.byName[name] != nil && other.byName[name].keys == issuer.keys
		if issuer.keys != nil && !isShared {
			_ = issuer.keys.Close() // never fails
		}
	}
}

// Refresh rereads the key files and fetches the other key sets in the background.
func (s *Issuers) Refresh() {
	for _, issuer := range s.current().byName {
		issuer.keys.Refresh()
	}
}

// Status returns the state of each issuer's key set, keyed by issuer name.
func (s *Issuers) Status() map[string]KeyURLStatus {
	all := map[string]KeyURLStatus{}
	for name, issuer := range s.current().byName {
		all[name] = issuer.keys.Status()
	}
	return all
}

// Close stops fetching. The keys stay valid. Don't call Set afterwards.
func (s *Issuers) Close() error {
	s.current().closeKeys(&noIssuers)
	return nil
}
