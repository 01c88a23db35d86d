package main

import (
	"context"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/storetest"
)

func TestCustomStore_SatisfiesTheContract(t *testing.T) {
	storetest.Run(t, func(*testing.T) storetest.Harness {
		s := newMemoryStore(store.Options{})
		h := storetest.NewHarness(s, func(now time.Time) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.now = func() time.Time { return now }
		})
		s.released = h.Report
		return h
	})
}

// The store has neither queues nor job marks, so the gateway and the client have to manage without them.
func TestCustomStore_ServesAScheduledJob(t *testing.T) {
	open := func(options store.Options) (store.Store, error) { return newMemoryStore(options), nil }
	g := gatewaytest.StartWith(t, gateway.Config{Store: open}, nil)
	client := locks.New(g.URL, g.Key)

	runs := 0
	for range 2 {
		_, err := client.Every(t.Context(), "report", time.Hour, func(context.Context, *locks.Lease) error {
			runs++
			return nil
		})
		must(t, err)
	}
	if runs != 1 {
		t.Errorf("scheduling a job twice: got %d runs, want 1", runs)
	}
}
