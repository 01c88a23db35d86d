package auth

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	refreshInterval = 15 * time.Minute
	maxRetryDelay   = time.Minute
	maxWait         = time.Second // how long verification waits for a fetch, measured from the fetch's start
	fetchTimeout    = 10 * time.Second
)

// KeyURL holds a JSON Web Key Set fetched from a URL and refreshes it until Close is called. A nil *KeyURL has no keys.
// All methods are safe for concurrent use.
//
// The set is fetched every 15 minutes. Failed fetches are retried with a delay that doubles from one second up to a
// minute. At most one fetch is in flight.
//
// A credential with an unknown key ID or a bad signature triggers an extra fetch. Extra fetches are delayed if
// necessary to keep them at least ten seconds apart. If a fetch is in flight, verification of such a credential waits
// until the fetch finishes or has run for a second. Other credentials never wait.
//
// An unknown key ID may belong to a new key, so at first it gets a [Refusal] whose Unavailable field is true. The
// refusal becomes final once a fetch confirms that the key doesn't exist. That fetch must have started after the ID was
// first seen.
//
// A new set completely replaces the old one; unusable entries are skipped. If a fetch fails or doesn't return a key
// set, the previous set is kept.
type KeyURL struct {
	source keySource
	log    *slog.Logger
	client *http.Client
	keys   atomic.Pointer[keyring] // nil until the first set is loaded

	ctx     context.Context // canceled by Close
	cancel  context.CancelFunc
	running sync.WaitGroup
	refresh chan struct{} // signals that another fetch should start immediately
	demand  chan struct{} // signals a request for an on-demand fetch

	mu             sync.Mutex
	inFlight       context.Context // done when the fetch finishes or after maxWait; nil between fetches
	cancelInFlight context.CancelFunc
	fetchesStarted int       // number of fetches so far, including the one in flight
	lastGoodFetch  int       // sequence number (from 1) of the last fetch that returned a set
	nextDemand     time.Time // earliest start of the next on-demand fetch
	unknown        unknownKeys
	status         KeyURLStatus
}

// KeyURLStatus is the state of a key set loaded from a URL or an issuer's key file. Times are in UTC.
type KeyURLStatus struct {
	Host          string    `json:"host"`                     // host of the URL; the rest of the URL may be confidential
	Version       string    `json:"version"`                  // hex prefix of the current set's SHA-256; empty until a set is loaded
	Keys          int       `json:"keys"`                     // number of keys in the current set
	LoadedAt      time.Time `json:"loaded_at,omitzero"`       // when the current set was loaded
	Reloads       int       `json:"reloads"`                  // new sets loaded after the first
	Fetches       int       `json:"fetches"`                  // finished fetches, including failures
	Failures      int       `json:"failures"`                 // failed fetches
	LastError     string    `json:"last_error"`               // empty if the last fetch succeeded
	LastAttemptAt time.Time `json:"last_attempt_at,omitzero"` // when the last fetch finished
	LastSuccessAt time.Time `json:"last_success_at,omitzero"` // when the last successful fetch finished
	File          string    `json:"file,omitempty"`           // key file path, set instead of Host; reading a new version counts as a fetch
}

// OpenKeyURL starts fetching the key set at a URL that [ParseKeyURL] accepts.
// It waits up to a second for the first set. A failed fetch isn't an error: it
// is logged and retried.
func OpenKeyURL(address string, log *slog.Logger) (*KeyURL, error) {
	return openKeyURL(address, newKeyClient(), log)
}

func openKeyURL(address string, client *http.Client, log *slog.Logger) (*KeyURL, error) {
	if _, err := ParseKeyURL(address); err != nil {
		return nil, err
	}
	k, first := startKeyURL(keySource{address: address}, client, log)
	<-first.Done()
	return k, nil
}

// startKeyURL starts fetching from source, whose URL must be valid. The returned context is done when the first fetch
// finishes or after maxWait.
func startKeyURL(source keySource, client *http.Client, log *slog.Logger) (k *KeyURL, first context.Context) {
	u, _ := source.url()
	k = &KeyURL{
		source: source, client: client, log: source.logger(log).With("host", u.Host),
		refresh: make(chan struct{}, 1), demand: make(chan struct{}, 1), unknown: newUnknownKeys(),
		status: KeyURLStatus{Host: u.Host},
	}
	k.ctx, k.cancel = context.WithCancel(context.Background())

	first = k.begin()
	k.fetchesStarted = 1
	k.running.Go(k.run)
	return k, first
}

// Close stops fetching. The keys stay valid.
func (k *KeyURL) Close() error {
	if k != nil {
		k.cancel()
		k.running.Wait()
	}
	return nil
}

// Status returns the state of the key set.
func (k *KeyURL) Status() KeyURLStatus {
	if k == nil {
		return KeyURLStatus{}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.status
}

// Refresh fetches the set in the background. If a fetch is in flight, another
// one follows it, because the first may still return the old set.
func (k *KeyURL) Refresh() {
	if k == nil {
		return
	}
	select {
	case k.refresh <- struct{}{}:
	default: // a refresh is already pending
	}
}

// current returns the last good set, or nil.
func (k *KeyURL) current() *keyring {
	if k == nil {
		return nil
	}
	return k.keys.Load()
}

// begin marks a fetch as in flight, unless one already is, and returns its context. It doesn't send the HTTP request;
// [KeyURL.run] does that. The caller holds mu.
func (k *KeyURL) begin() context.Context {
	if k.inFlight == nil {
		k.inFlight, k.cancelInFlight = context.WithTimeout(k.ctx, maxWait)
	}
	return k.inFlight
}

// run fetches the key set in a loop until Close is called. It waits refreshInterval after a success. After failures, it
// backs off exponentially from one second to maxRetryDelay. An on-demand fetch or Refresh can cut the wait short.
func (k *KeyURL) run() {
	for wait := refreshInterval; ; {
		set, err := k.source.fetch(k.ctx, k.client)
		if k.ctx.Err() != nil {
			return
		}
		k.finish(set, err)

		switch {
		case err == nil:
			wait = refreshInterval
		case wait == refreshInterval: // the first failure
			wait = time.Second
		default:
			wait = min(2*wait, maxRetryDelay)
		}

		onDemand := k.sleep(wait)
		if k.ctx.Err() != nil {
			return
		}
		k.start(onDemand)
	}
}

// sleep waits until the next fetch is due and reports whether it's an on-demand fetch.
func (k *KeyURL) sleep(wait time.Duration) (onDemand bool) {
	scheduled := time.After(wait)
	var demanded <-chan time.Time
	for {
		select {
		case <-k.demand:
			demanded = time.After(k.untilDemand())
		case <-demanded:
			return true
		case <-scheduled:
			return false
		case <-k.refresh:
			return false
		case <-k.ctx.Done():
			return false
		}
	}
}

// start records that [KeyURL.run] is about to fetch. It clears any pending request for an on-demand fetch, since this
// fetch serves the same purpose.
func (k *KeyURL) start(onDemand bool) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if onDemand {
		k.beginOnDemand()
	}
	k.begin()
	k.fetchesStarted++

	select {
	case <-k.demand:
	default:
	}
}

// finish records the result of the in-flight fetch and wakes its waiters. A new error is logged at ERROR level, and a
// repeated one at DEBUG level.
func (k *KeyURL) finish(set publishedSet, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	defer k.cancelInFlight()
	k.inFlight = nil

	s := &k.status
	previous := s.LastError
	s.Fetches++
	s.LastAttemptAt = time.Now().UTC()
	s.LastError = ""

	// Accept an empty set after the first load: the issuer may have withdrawn all its keys after a leak.
	withdrawn := errors.Is(err, errNoUsableKey) && s.Version != ""
	hasSet := err == nil || withdrawn
	if hasSet {
		k.lastGoodFetch = k.fetchesStarted
	}
	if hasSet && set.version != s.Version {
		k.load(set)
	} else if err == nil && previous != "" {
		k.log.Info("key set fetched again; it has not changed", "version", s.Version)
	}

	if err == nil {
		s.LastSuccessAt = s.LastAttemptAt
		return
	}

	s.Failures++
	s.LastError = err.Error()
	level := slog.LevelError
	if s.LastError == previous {
		level = slog.LevelDebug
	}
	k.log.Log(k.ctx, level, "cannot fetch the key set; trying again", "error", err, "version", s.Version, "keys", s.Keys)
}

// load makes a new set the current one. The caller holds mu.
func (k *KeyURL) load(set publishedSet) {
	s := &k.status
	if s.Version != "" {
		s.Reloads++
	}

	k.unknown.replace(k.current(), set.keys)
	k.keys.Store(new(set.keys))
	s.Version = set.version
	s.Keys = set.size
	s.LoadedAt = s.LastAttemptAt

	k.log.Info("key set loaded", "version", s.Version, "keys", s.Keys)
	set.logSkipped(k.log)
}
