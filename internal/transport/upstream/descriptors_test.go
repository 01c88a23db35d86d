package upstream

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// withPools runs a test with pools that share 16 descriptors.
func withPools(t *testing.T, count int, test func(t *testing.T, pools []*network)) {
	synctest.Test(t, func(t *testing.T) {
		shared := NewDescriptors(16)
		var pools []*network
		for range count {
			n := &network{Pool: shared.NewPool(URL{Scheme: "http", Host: "api"}), t: t, addresses: "10.0.0.1"}
			n.lookUp, n.Dial = n.resolve, n.accept
			pools = append(pools, n)
		}
		test(t, pools)
	})
}

// connectAll opens connections until the pool runs out of descriptors, and checks how many it opened.
func (n *network) connectAll(what string, want int) (all []*Conn) {
	n.t.Helper()
	for len(all) <= want {
		c, err := n.Connect(n.t.Context())
		if errors.Is(err, ErrNoDescriptor) {
			break
		}
		if err != nil {
			n.t.Fatal(err)
		}
		all = append(all, c)
	}

	if len(all) != want {
		n.t.Fatalf("%s got %d connections, want %d", what, len(all), want)
	}
	return all
}

func TestDescriptors_AreFreedWhenAConnectionCloses(t *testing.T) {
	withPools(t, 1, func(t *testing.T, pools []*network) {
		n := pools[0]
		n.refusing = "1"
		if _, err := n.Connect(t.Context()); err == nil {
			t.Fatal("connecting to an instance that refuses connections succeeded, want an error")
		}

		n.refusing = ""
		all := n.connectAll("the only upstream", 16)
		all[0].Abort() // as when its request is cancelled
		n.Release(all[0], false)
		n.connectAll("after one connection was closed twice, the upstream", 1)
	})
}

func TestDescriptors_IdleConnectionsAreClosedForNewOnes(t *testing.T) {
	withPools(t, 2, func(t *testing.T, pools []*network) {
		idle := pools[0].connectAll("the first upstream", 16)
		for _, c := range idle {
			pools[0].Release(c, true)
		}

		for range 14 {
			if _, err := pools[1].Connect(t.Context()); err != nil {
				t.Fatalf("while the first upstream had idle connections, the second upstream got %v, want a connection", err)
			}
		}

		open := 0
		for _, c := range idle {
			if c.SetDeadline(time.Time{}) == nil {
				open++
			}
		}
		if open != 2 {
			t.Errorf("%d idle connections are still open, want the 2 that fit", open)
		}
	})
}
