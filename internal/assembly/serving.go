package assembly

import (
	"sync"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/policy"
)

// This file decides when a gateway has begun to serve. Until then, it records neither the month's plans nor its
// settings, so a failed start with an outdated policy changes no bill and stops no other gateway.

// servingState is what a gateway needs in order to record its policy once it serves.
type servingState struct {
	hasBegun atomic.Bool

	mu   sync.Mutex     // keeps an older file's terms from being recorded after a newer one's
	file *policy.Policy // the latest policy file; during a reload, it's newer than the current policy
}

// beginServing is called by Serve, when an app listens, and for each request from outside the process.
func (g *Gateway) beginServing() {
	if g.serving.hasBegun.Load() || g.serving.hasBegun.Swap(true) {
		return
	}
	g.storedNames.AllowWrites()

	g.serving.mu.Lock()
	defer g.serving.mu.Unlock()
	g.recordTerms()
}

// noteRequest is called for each request. One from this process may be a migration that precedes a failed start, so it
// lets the gateway record only its revocations, which no later file could lift anyway.
func (g *Gateway) noteRequest(isInProcess bool) {
	if isInProcess {
		g.storedNames.AllowWrites()
		return
	}
	g.beginServing()
}

// notePolicy is called with each policy file that is about to take effect.
func (g *Gateway) notePolicy(file *policy.Policy) {
	g.serving.mu.Lock()
	defer g.serving.mu.Unlock()

	g.serving.file = file
	if g.serving.hasBegun.Load() {
		g.recordTerms()
	}
}

// recordTerms adds the latest policy file to the current month's bill. A gateway without a file records nothing, since
// it can't know whether others have one. The caller holds g.serving.mu.
func (g *Gateway) recordTerms() {
	if g.settings.PolicyFile != "" {
		g.records.Usage.SetTerms(usageapi.TermsOf(g.serving.file))
	}
}
