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

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// Config configures a Registry.
type Config struct {
	Managers []uuid.UUID           // projects whose keys may use the registry API
	File     func() *policy.Policy // returns the current policy file; nil if there is no file
	Timeout  time.Duration         // timeout for one read or append; 0 means loadTimeout
	Logger   *slog.Logger          // nil means the default logger
}

// Registry is an in-memory copy of the registry, used by a gateway or a CLI command. It's safe for concurrent use.
type Registry struct {
	config  Config
	storage changes.Storage

	mu        sync.RWMutex // never held during I/O
	state     *state
	loaded    bool  // true once a read has succeeded
	failure   error // error from the last read
	findings  findings
	forbidden map[uuid.UUID]bool // see ForbidProjects

	readingSince time.Time // start of the in-flight read; zero between reads
	lastWrite    lastWrite
	remembered   []Receipt // changes that this gateway wrote or read, which the current state may lack
	missing      []Receipt // changes missing from the registry, newest first; copy-on-write

	first changes.Position // first change, which identifies this registry; used only by the reading goroutine

	file          atomic.Pointer[fileView]
	fileMu        sync.Mutex     // held while file is replaced
	writing       chan struct{}  // semaphore held during a write
	follower      *follower      // nil for a Registry from Load
	receiptKeeper *receiptKeeper // nil until KeepReceipts
}

func newRegistry(storage changes.Storage, config Config) *Registry {
	config.Timeout = cmp.Or(config.Timeout, loadTimeout)
	config.Logger = cmp.Or(config.Logger, slog.Default())
	if config.File == nil {
		config.File = func() *policy.Policy { return nil }
	}
	return &Registry{config: config, storage: storage, state: newState(), forbidden: map[uuid.UUID]bool{}, writing: make(chan struct{}, 1)}
}

// Load reads the registry once, for a CLI command. The result isn't safe for concurrent use and doesn't need closing.
func Load(ctx context.Context, storage changes.Storage, config Config) (*Registry, error) {
	r := newRegistry(storage, config)
	if err := r.read(ctx); err != nil {
		return nil, err
	}
	r.review()
	return r, nil
}

// IsManager reports whether a project's keys may use the registry API.
func (r *Registry) IsManager(project uuid.UUID) bool {
	return slices.Contains(r.config.Managers, project)
}

// ForbidProjects prevents the API from registering the given projects. It's for projects that a guard in an embedding app
// trusts, since registering one would let a manager issue keys for it. Projects listed in a route get the same
// protection automatically.
func (r *Registry) ForbidProjects(projects []uuid.UUID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range projects {
		r.forbidden[id] = true
	}
}

// Status describes a Registry.
type Status struct {
	Loaded       bool  // true once the registry has been read
	Up           bool  // true if the last read succeeded
	LacksChanges bool  // true if the registry lacks confirmed changes
	Change       int64 // number of the last change that has been read
	Projects     int   // number of projects, excluding removed ones
	Keys         int   // number of issued and adopted keys in memory
}

// Status returns the current status. r may be nil.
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
