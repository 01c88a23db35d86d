package registry

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// Config configures a Registry.
type Config struct {
	Managers []uuid.UUID           // projects whose keys may make calls
	File     func() *policy.Policy // returns the current policy of the file; nil means no file
	Timeout  time.Duration         // time limit for one read or append; 0 means that of a load
	Logger   *slog.Logger          // nil means the default logger
}

// Registry is a gateway's or a command's copy of the registry. It's safe for concurrent use.
type Registry struct {
	config  Config
	storage changes.Storage

	mu       sync.RWMutex // never held during I/O
	state    *state
	loaded   bool  // true once a read has succeeded
	failure  error // error of the last read
	findings findings
	reserved map[uuid.UUID]bool // see Reserve

	readingSince time.Time // start of the running read; zero between two reads
	lastWrite    lastWrite
	remembered   []Receipt // of changes that this gateway has confirmed or read, but that the state may lack
	missing      []Receipt // of changes that the registry lacks, the newest first; replaced, never changed

	first changes.Position // tells this registry from others; only the goroutine that reads uses it

	file          atomic.Pointer[fileView]
	fileMu        sync.Mutex     // held while file is replaced
	writing       chan struct{}  // has an element while a call writes
	follower      *follower      // nil for a Registry from Load
	receiptKeeper *receiptKeeper // nil until KeepReceipts
}

func newRegistry(storage changes.Storage, config Config) *Registry {
	config.Timeout = cmp.Or(config.Timeout, loadTimeout)
	config.Logger = cmp.Or(config.Logger, slog.Default())
	if config.File == nil {
		config.File = func() *policy.Policy { return nil }
	}
	return &Registry{config: config, storage: storage, state: newState(), reserved: map[uuid.UUID]bool{}, writing: make(chan struct{}, 1)}
}

// Load reads the registry once, for a command. The result isn't safe for concurrent calls, and needs no Close.
func Load(ctx context.Context, storage changes.Storage, config Config) (*Registry, error) {
	r := newRegistry(storage, config)
	if err := r.read(ctx); err != nil {
		return nil, err
	}
	r.review()
	return r, nil
}

// IsManager reports whether the keys of a project may make calls.
func (r *Registry) IsManager(project uuid.UUID) bool {
	return slices.Contains(r.config.Managers, project)
}

// Reserve keeps calls from registering projects that an app's guard trusts, like those that a route names.
func (r *Registry) Reserve(projects []uuid.UUID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range projects {
		r.reserved[id] = true
	}
}

// Status describes a Registry.
type Status struct {
	Loaded       bool  // true once the registry has been read
	Up           bool  // true if the last read has succeeded
	LacksChanges bool  // true if the registry lacks confirmed changes
	Change       int64 // number of the last change that has been read
	Projects     int   // number of projects, without the removed ones
	Keys         int   // number of issued and adopted keys in memory
}

// Status describes the Registry, which may be nil.
func (r *Registry) Status() Status {
	if r == nil {
		return Status{}
	}

	r.mu.RLock()
	defer r.mu.RUnlock()
	return Status{
		Loaded: r.loaded, Up: r.loaded && r.failure == nil, LacksChanges: len(r.missing) > 0,
		Change: r.state.last.Number, Projects: len(r.state.ids), Keys: len(r.state.keys) + len(r.state.adopted),
	}
}
