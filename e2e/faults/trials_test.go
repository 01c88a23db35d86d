package faults

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"
)

// A trial needs about a third of a processor. With many more trials, a healthy store would miss the gateway's timeout,
// and the judge would blame the fault.
const trialsPerProcessor = 3

// Each running trial of any setup takes one of the places.
var (
	placeCount = int64(trialsPerProcessor * runtime.GOMAXPROCS(0))
	places     = semaphore.NewWeighted(placeCount)
)

// trial is a subtest with servers and gateways of its own.
type trial struct {
	name      string
	runsAlone bool // its clients use all the CPU time that they get
	play      func(*testing.T, *rand.Rand)
}

// runTrials runs each trial that draw returns as soon as there is a place. It draws again until the time is over.
func runTrials(t *testing.T, random *rand.Rand, draw func() []trial) {
	var running sync.WaitGroup
	defer running.Wait()

	end := time.Now().Add(*duration)
	for pass := 0; ; pass++ {
		for _, next := range draw() {
			if pass > 0 && time.Now().After(end) {
				return
			}

			needed := int64(1)
			if next.runsAlone {
				needed = placeCount
			}
			must(t, places.Acquire(t.Context(), needed))

			// Trials run side by side, so each needs its own generator for a seed to repeat its choices.
			own := rand.New(rand.NewPCG(random.Uint64(), random.Uint64()))
			running.Go(func() {
				defer places.Release(needed)
				t.Run(next.name, func(t *testing.T) { next.play(t, own) })
			})
		}
	}
}
