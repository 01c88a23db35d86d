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
	maxWait         = time.Second // how long after the start of a fetch tokens still wait for it
	fetchTimeout    = 10 * time.Second
)

// KeyURL holds the keys of the JSON Web Key Set at a URL and refreshes it until
// Close. A nil *KeyURL has no keys. All methods are safe for concurrent use.
//
// The set is fetched every 15 minutes. After a failure, it's fetched again after
// 1, 2, 4 seconds and so on, up to a minute. A credential with an unknown key id
// or a bad signature also asks for a fetch. Such fetches are at least ten seconds
// apart; one that comes too early is postponed. At most one fetch is in flight:
// these credentials share it, and wait for it until a second after its start. No
// other credential waits.
//
// A credential with an unknown key id is finally refused only when a fetch that started
// after the id was first seen has returned a set without it. Until then, its [Refusal] is Unavailable.
//
// A new set replaces the old one as a whole, without the entries that can't be
// used. If a fetch fails, or returns anything but a key set, the last set stays.
type KeyURL struct {
	source keySource
	log    *slog.Logger
	client *http.Client
	keys   atomic.Pointer[keyring] // nil before the first set

	ctx     context.Context // canceled by Close
	cancel  context.CancelFunc
	running sync.WaitGroup
	refresh chan struct{} // has an element if another fetch should start at once
	demand  chan struct{} // has an element if a token has asked for another fetch

	mu             sync.Mutex
	inFlight       context.Context    // ends with the fetch, or after maxWait; nil between fetches
	cancelInFlight context.CancelFunc // ends inFlight
	fetchesStarted int                // number of fetches so far, including the one in flight
	lastGoodFetch  int                // number of the last fetch that returned a set; the first fetch is number 1
	nextDemand     time.Time          // earliest time at which a token may start another fetch
	unknown        unknownKeys
	status         KeyURLStatus
}

// KeyURLStatus is the state of a key set at a URL, or in an issuer's file. Times are in UTC.
type KeyURLStatus struct {
	Host          string    `json:"host"`                     // host of the URL; the rest of the URL may be confidential
	Version       string    `json:"version"`                  // start of the current set's SHA-256, in hex; empty before the first set
	Keys          int       `json:"keys"`                     // number of keys in the current set
	LoadedAt      time.Time `json:"loaded_at,omitzero"`       // when the current set was loaded
	Reloads       int       `json:"reloads"`                  // new sets loaded after the first
	Fetches       int       `json:"fetches"`                  // finished fetches, including failures
	Failures      int       `json:"failures"`                 // failed fetches
	LastError     string    `json:"last_error"`               // empty if the last fetch succeeded
	LastAttemptAt time.Time `json:"last_attempt_at,omitzero"` // end of the last fetch
	LastSuccessAt time.Time `json:"last_success_at,omitzero"` // end of the last successful fetch
	File          string    `json:"file,omitempty"`           // path of the file, instead of Host; reading a new version counts as a fetch
}

// OpenKeyURL starts fetching the key set at a URL that [ParseKeyURL] accepts.
// It waits up to a second for the first set. A failed fetch isn't an error: it
// is logged and retried.
func OpenKeyURL(address string) (*KeyURL, error) {
	return OpenKeyURLWith(address, slog.Default())
}

// OpenKeyURLWith is [OpenKeyURL] with a logger.
func OpenKeyURLWith(address string, log *slog.Logger) (*KeyURL, error) {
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

// startKeyURL starts fetching from a source whose URL is known to be valid. The context that it returns ends with the
// first fetch, or after maxWait.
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

// begin returns the context of the fetch in flight. If there is none, it creates one, and run then sends the request.
// The caller holds mu.
func (k *KeyURL) begin() context.Context {
	if k.inFlight == nil {
		k.inFlight, k.cancelInFlight = context.WithTimeout(k.ctx, maxWait)
	}
	return k.inFlight
}

// run fetches the key set again and again, until Close. After a success, it waits for refreshInterval. After a failure,
// it waits for a second, and twice as long after each further failure, up to maxRetryDelay. A token or Refresh can cut
// the wait short.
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

// sleep waits until the next fetch is due, and reports whether it's due because of a token.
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

// start counts the fetch that run is about to send. That fetch serves all tokens that have asked so far, so their
// demand is cleared.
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

// finish records the result of the fetch in flight, and wakes the tokens that wait for it. It logs a new error at
// level ERROR, and a repeated one at DEBUG.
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

	// A new set without keys is accepted: the issuer may have withdrawn all keys because they leaked.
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
