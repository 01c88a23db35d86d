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

// Together returns a group for subtests that spend most of their time waiting. They start immediately and count as one
// test toward -parallel. With t.Parallel, each would queue behind all other tests and then tie up a slot while idle.
func Together(t *testing.T) *Group { return &Group{t: t} }

// Run starts a subtest, which must not call t.Parallel.
func (g *Group) Run(name string, test func(*testing.T)) {
	g.running.Go(func() { g.t.Run(name, test) })
}

// Wait waits for all subtests to finish. It must be called before the test returns.
func (g *Group) Wait() { g.running.Wait() }
