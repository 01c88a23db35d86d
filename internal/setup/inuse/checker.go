package inuse

import (
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
)

// Checker finds the parts that a gateway lacks, and those that it should record. It's a nameset.Subject, and safe for
// concurrent use. A nil Checker finds no missing parts.
type Checker struct {
	isInUse func(Part) bool
	log     *slog.Logger

	missing atomic.Pointer[[]Part] // read by every request; nil until the store has responded

	mu       sync.Mutex
	parts    Parts
	wasRead  bool
	atStart  []Part // the recorded parts when the store first responded
	recorded []Part // the recorded parts at the last read
}

// NewChecker returns the Checker for a gateway's parts. isInUse reports whether one of parts.Used has taken effect since
// startup, without doing I/O.
func NewChecker(parts Parts, isInUse func(Part) bool, log *slog.Logger) *Checker {
	return &Checker{parts: parts, isInUse: isInUse, log: log}
}

// Add adds parts that the gateway didn't know about at startup.
func (c *Checker) Add(parts Parts) {
	if c == nil {
		return
	}

	c.change(func() {
		c.parts.Used = slices.Concat(c.parts.Used, parts.Used)
		c.parts.Unset = slices.Concat(c.parts.Unset, parts.Unset)
	})
}

// Load implements nameset.Subject.
func (c *Checker) Load(names []string) {
	c.change(func() {
		c.recorded = Recorded(names)
		if !c.wasRead {
			c.atStart = c.recorded
			c.wasRead = true
		}
	})
}

// change runs edit under the mutex, and logs the parts that the gateway newly lacks.
func (c *Checker) change(edit func()) {
	c.mu.Lock()
	defer c.mu.Unlock()

	wasMissing := c.Missing()
	warned := c.warnings()
	edit()
	c.missing.Store(new(c.parts.Missing(c.atStart)))

	for _, part := range c.Missing() {
		if !slices.Contains(wasMissing, part) {
			c.log.Error("a setting is missing, so this gateway refuses all requests except renewals and releases", "details", part.Explain())
		}
	}
	for _, warning := range c.warnings() {
		if !slices.Contains(warned, warning) {
			c.log.Warn(warning)
		}
	}
}

// Unsaved implements nameset.Subject. A gateway that refuses requests because a part is missing records nothing.
func (c *Checker) Unsaved() (names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if len(c.Missing()) > 0 {
		return nil
	}
	for _, part := range c.parts.Used {
		if !slices.Contains(c.recorded, part) && c.isInUse(part) {
			names = append(names, part.Name)
		}
	}
	return names
}

// Missing returns the parts that this gateway lacks.
func (c *Checker) Missing() []Part {
	if c == nil {
		return nil
	}
	if missing := c.missing.Load(); missing != nil {
		return *missing
	}
	return nil
}

// Warnings returns a warning for each part that was recorded after this gateway started without it.
func (c *Checker) Warnings() []string {
	if c == nil {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	return c.warnings()
}

func (c *Checker) warnings() (all []string) {
	for _, part := range c.parts.Missing(c.recorded) {
		if !slices.Contains(c.Missing(), part) {
			all = append(all, part.warning())
		}
	}
	return all
}
