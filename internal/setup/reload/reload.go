// Package reload watches files that may change at run time, such as the policy, certificate and keys.
//
// It polls once a second. File system events would save a second at best, and some mounts don't support them.
package reload

import (
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const (
	interval    = time.Second      // polling interval
	maxDebounce = 10 * time.Second // maximum wait for files to stop changing before they're applied anyway
)

// Files watches a set of related files, such as a certificate and its key. All methods are safe for concurrent use and
// are no-ops on a nil *Files.
type Files struct {
	log    *slog.Logger
	name   string
	paths  []string
	apply  func(contents [][]byte) error
	status atomic.Pointer[Status]

	flusher flusher

	mu       sync.Mutex // held while a version is read and applied
	nextPoll *time.Timer
	closed   bool

	active    string    // id of the last version applied
	tried     string    // id of the last version applied or rejected
	pending   string    // id of a new version seen by the last poll but not yet tried
	changedAt time.Time // when a poll first saw the pending change

	blocked *BlockedError // set if the last version tried was rejected because of something outside the files
}

// BlockedError rejects a version because of something outside the watched files, such as another file that it refers
// to. Fixing that doesn't change the watched files, so the version is retried once IsUsable returns true.
type BlockedError struct {
	Err      error
	IsUsable func() bool // called on every poll
}

func (e *BlockedError) Error() string { return e.Err.Error() }
func (e *BlockedError) Unwrap() error { return e.Err }

// Status is the state of the files and the result of all reloads so far. Times are in UTC.
type Status struct {
	LoadedAt      time.Time `json:"loaded_at,omitzero"`       // when the active version was applied
	Reloads       int       `json:"reloads"`                  // versions applied after the first
	Failures      int       `json:"failures"`                 // versions rejected
	LastError     string    `json:"last_error"`               // empty if the last attempt succeeded
	LastAttemptAt time.Time `json:"last_attempt_at,omitzero"` // when a version was last applied or rejected
}

// Follow reads the files and passes their contents to the apply function, returning any error. On success, it watches
// the files until Close and calls the function again about two seconds after each change. The function is never called
// concurrently or after Close.
//
// To avoid half-written files, a new version is applied only after two consecutive polls see it. If the files keep
// changing for ten seconds, their current contents are applied anyway.
//
// The apply function rejects a version by returning an error, and must then keep the last good version in effect. Each
// rejection is logged once, in a message that begins with the given name.
func Follow(log *slog.Logger, name string, paths []string, apply func(contents [][]byte) error) (*Files, error) {
	f := &Files{log: log, name: name, paths: paths, apply: apply}
	f.mu.Lock()
	defer f.mu.Unlock()

	first := read(paths, true)
	if err := f.use(first); err != nil {
		return nil, err
	}

	f.active = first.id
	f.tried = first.id
	now := time.Now().UTC()
	f.status.Store(&Status{LoadedAt: now, LastAttemptAt: now})
	f.nextPoll = time.AfterFunc(interval, f.poll)
	return f, nil
}

// Reload reads the files immediately, assuming that they're fully written. It returns once they've been applied or
// rejected. It must not be called from the apply function passed to [Follow].
func (f *Files) Reload() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.try(read(f.paths, true))
	}
}

// Status returns the current status.
func (f *Files) Status() Status {
	if f == nil {
		return Status{}
	}
	return *f.status.Load()
}

// Close stops watching the files. If the apply function is running, Close waits for it to return.
func (f *Files) Close() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.nextPoll.Stop()
	return nil
}

// poll checks for changes and tries to apply a new version after seeing it twice.
func (f *Files) poll() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	defer f.nextPoll.Reset(interval)

	if f.blocked != nil && f.blocked.IsUsable() {
		f.tried = ""
	}

	v := read(f.paths, f.pending != "")
	switch {
	case v.id == f.tried:
		f.pending = ""
	case f.pending == "":
		f.pending = v.id
		f.changedAt = time.Now()
	case v.id == f.pending || time.Since(f.changedAt) >= maxDebounce:
		f.try(v)
	default:
		f.pending = v.id
	}
}

func (f *Files) try(v version) {
	s := f.Status()
	s.LastAttemptAt = time.Now().UTC()
	s.LastError = ""
	f.tried = v.id
	f.pending = ""
	f.blocked = nil

	if v.id == f.active {
		f.log.Info(f.name+" unchanged", "files", f.paths)
	} else if err := WithUserID(f.use(v)); err != nil {
		f.blocked, _ = errors.AsType[*BlockedError](err)
		s.Failures++
		s.LastError = err.Error()
		f.log.Error(f.name+" rejected; keeping the last good version", "files", f.paths, "error", err)
	} else {
		f.active = v.id
		s.Reloads++
		s.LoadedAt = s.LastAttemptAt
	}

	f.status.Store(&s)
}

func (f *Files) use(v version) error {
	if v.err != nil {
		return v.err
	}
	if err := f.apply(v.contents); err != nil {
		return err
	}

	f.flusher.start(f.paths)
	return nil
}
