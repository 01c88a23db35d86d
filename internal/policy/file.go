package policy

import (
	"log/slog"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/setup/reload"
)

// File holds the current policy and reloads it whenever the file changes, until Close is called. All methods are safe
// for concurrent use.
//
// A change takes effect within about two seconds. To update the file safely, write a new one and rename it into place.
// Otherwise, if the writer stalls for a second, the half-written file may be loaded as a valid policy.
type File struct {
	*reload.Files // nil if there is no file

	Remembered Remembered // shared by every version of the policy

	path     string
	current  atomic.Pointer[Policy]
	registry atomic.Pointer[Registry]
}

// Status describes a policy file and its current policy.
type Status struct {
	Path     string `json:"path"`     // empty if there is no file
	Version  string `json:"version"`  // prefix of the file's SHA-256, in hex
	Projects int    `json:"projects"` // number of projects in the policy

	reload.Status
}

// Open reads the policy file and watches it until Close is called. It returns the same errors as [Read]. If path is
// empty, the default policy applies.
//
// Open calls prepare with each version of the policy just before that version takes effect. If prepare returns an
// error, the version is rejected.
func Open(path string, log *slog.Logger, prepare func(*Policy) error) (*File, error) {
	f := &File{path: path}
	if path == "" {
		f.current.Store(&Policy{remembered: &f.Remembered})
		return f, nil
	}

	var err error
	f.Files, err = reload.Follow(log, "policy", []string{path}, func(contents [][]byte) error {
		policy, err := Parse(path, contents[0])
		if err != nil {
			return err
		}
		policy.remembered = &f.Remembered
		if err := prepare(policy); err != nil {
			return err
		}

		previous := f.current.Swap(policy)
		log.Info("policy loaded", "file", path, "version", policy.version, "projects", policy.Projects())

		if registry := f.registry.Load(); registry != nil {
			policy = policy.WithRegistry(*registry)
		}
		for _, warning := range policy.Warnings() {
			log.Warn("check the policy", "warning", warning)
		}
		for _, warning := range policy.unblockedWarnings(previous) {
			log.Warn("check the policy", "warning", warning.Error())
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return f, nil
}

// WarnWith makes later reloads take the registry's projects into account when logging warnings. It doesn't affect the
// policy returned by [File.Current].
func (f *File) WarnWith(registry Registry) { f.registry.Store(&registry) }

// Current returns the current policy, which is the default one if there is no file. It costs one atomic load. Call
// it once per request so that all decisions about the request use the same policy.
func (f *File) Current() *Policy { return f.current.Load() }

// Status describes the file and the current policy.
func (f *File) Status() Status {
	policy := f.Current()
	return Status{Path: f.path, Version: policy.version, Projects: policy.Projects(), Status: f.Files.Status()}
}
