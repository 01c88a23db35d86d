package harness

import (
	"sync"
	"testing"
)

// Group is a set of subtests that run concurrently.
type Group struct {
	t       *testing.T
	running sync.WaitGroup
}

// Together returns a group for subtests that spend most of their time waiting. They start immediately, and the whole
// group counts as one test toward the -parallel limit. If they used t.Parallel instead, each subtest would queue behind
// all other tests and then count toward that limit while idle.
func Together(t *testing.T) *Group { return &Group{t: t} }

// Run starts a subtest, which must not call t.Parallel.
func (g *Group) Run(name string, test func(*testing.T)) {
	g.running.Go(func() { g.t.Run(name, test) })
}

// Wait waits for all subtests to finish. It must be called before the test returns.
func (g *Group) Wait() { g.running.Wait() }
