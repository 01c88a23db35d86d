package harness

import (
	"sync"
	"testing"
)

// Group is a number of subtests that run at the same time.
type Group struct {
	t       *testing.T
	running sync.WaitGroup
}

// Together returns a group for subtests that mostly wait. They start at once and count as one test for -parallel.
// With t.Parallel, each would queue behind all other tests, and then keep a place while it waits.
func Together(t *testing.T) *Group { return &Group{t: t} }

// Run starts a subtest, which must not call t.Parallel.
func (g *Group) Run(name string, test func(*testing.T)) {
	g.running.Go(func() { g.t.Run(name, test) })
}

// Wait has to be called before the test returns.
func (g *Group) Wait() { g.running.Wait() }
