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

// Issuers holds the accepted identity providers, and refreshes the key set of each like a [KeyURL] until
// Close. All methods are safe for concurrent use.
type Issuers struct {
	log    *slog.Logger
	client *http.Client

	replaceMu sync.Mutex // held while the table is replaced
	table     atomic.Pointer[issuerTable]
}

// issuerTable is one version of the list of issuers. It's never changed once it is in use.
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
	// lookUp returns a set that has the key, or one that is recent enough to show that the key doesn't exist. If it
	// has neither yet, it returns a Refusal with Unavailable set.
	lookUp(name keyName) (*keyring, error)
	// suspect is called after a bad signature, which may mean that the issuer has reused a key id for a new key. It
	// may load a new set.
	suspect()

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

// Set replaces all issuers. Don't modify the list afterwards. After an error, the old issuers stay. An issuer keeps
// its keys unless their URL or file name has changed. Set reads key files, but doesn't wait for keys to be fetched.
// A token that needs those keys waits for up to a second.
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

// replace opens the key sets of a new table, makes that table the current one, and closes the key sets that are no
// longer used. After an error, the old table stays.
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

// openKeys opens an issuer's key set. It reuses that of the old entry, which may be nil, if the URL and the file name
// are the same.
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

// Refresh fetches all key sets in the background, and reads those in files.
func (s *Issuers) Refresh() {
	for _, issuer := range s.current().byName {
		issuer.keys.Refresh()
	}
}

// Status returns the state of each issuer's key set, by the issuer's name.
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
