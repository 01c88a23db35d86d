package faults

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"
)

// A trial needs about a third of a CPU. With many more trials, a healthy store would miss the gateway's timeout, and the
// checker would blame the fault.
const trialsPerProcessor = 3

// Each running trial takes one slot, or all of them if it runs alone. All setups share the slots.
var (
	trialSlotCount = int64(trialsPerProcessor * runtime.GOMAXPROCS(0))
	trialSlots     = semaphore.NewWeighted(trialSlotCount)
)

// trial is a subtest with its own servers and gateways.
type trial struct {
	name      string
	runsAlone bool // its clients use all available CPU time
	run       func(*testing.T, *rand.Rand)
}

// runTrials runs each trial that draw returns as soon as a slot is free. It keeps calling draw until the -for duration has elapsed.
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
				needed = trialSlotCount
			}
			must(t, trialSlots.Acquire(t.Context(), needed))

			// Trials run concurrently, so each needs its own generator for the seed to reproduce its choices.
			own := rand.New(rand.NewPCG(random.Uint64(), random.Uint64()))
			running.Go(func() {
				defer trialSlots.Release(needed)
				t.Run(next.name, func(t *testing.T) { next.run(t, own) })
			})
		}
	}
}
