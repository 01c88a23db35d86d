package faults

import (
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const shortPause = 1500 * time.Millisecond

// startShortPause starts two gateways with a short store timeout and the shortest recovery pause that docs/redis-failover.md
// allows with it. They reach a primary, which has one replica, through an address that can move.
func startShortPause(t *testing.T, d *deployment) {
	d.redis = &shard{t: t, primary: redistest.Start(t, noSyncDelay...)}
	d.redis.addReplica()
	d.address = startMovingAddress(t, d.redis.primary.Addr)
	d.gateways = d.gateways[:2]
	d.settings["GATEWAY_STORE"] = "redis://" + d.address.addr
	d.settings["GATEWAY_STORE_TIMEOUT"] = "500ms"
	d.settings["GATEWAY_REDIS_RECOVERY"] = shortPause.String()
}

var shortPauseFaults = []fault{{name: "address-moved", inject: moveAddressWithResets, loses: unconfirmed, final: true}}

// moveAddressWithResets points the primary's address at a lagging replica. The busy gateway soon uses up its old
// connections and begins the recovery pause. The quiet one sends only its periodic checks. If each old connection took
// one check to discard, that gateway would restore its leases after the pause had ended.
func moveAddressWithResets(r *round) {
	const quiet, busy = 0, 1
	next := r.redis.replicas[0]
	r.resting.Store(true)
	defer r.resting.Store(false)
	r.sleep(2*time.Second, 3*time.Second) // let the workers finish
	promoteWithoutNewLeases(r, next)
	r.fillRedisPool(quiet) // again, because a timeout under load empties the pool

	// A gateway also probes the store every ten seconds, which could reveal the move, so move between probes.
	testkit.Eventually(r.t, "no probe is due", func() bool {
		sinceProbe := time.Since(r.gateways[quiet].process.Load().started) % (10 * time.Second)
		return sinceProbe > 2*time.Second && sinceProbe < 7*time.Second
	})

	r.address.moveTo(next.Addr)
	concurrently(burstSize, func() { r.adminGet(busy, "/readyz") })
	sendRivals(r, busy, 2*shortPause)
}

// movingAddress is a proxy that behaves like a virtual IP address. After a move, old connections look healthy until the
// client uses them. They are then reset, because the new machine doesn't recognize them.
type movingAddress struct {
	addr   string
	server atomic.Pointer[string]
}

func startMovingAddress(t *testing.T, server string) *movingAddress {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })

	a := &movingAddress{addr: listener.Addr().String()}
	a.moveTo(server)
	go func() {
		for {
			client, err := listener.AcceptTCP()
			if err != nil {
				return // the test has ended
			}
			go a.serve(t, client)
		}
	}()
	return a
}

func (a *movingAddress) moveTo(server string) { a.server.Store(&server) }

func (a *movingAddress) serve(t *testing.T, client *net.TCPConn) {
	defer client.Close()    //nolint:errcheck // may be closed already
	_ = client.SetLinger(0) // makes Close send a reset

	target := a.server.Load()
	server, err := new(net.Dialer).DialContext(t.Context(), "tcp", *target)
	if err != nil {
		return
	}
	defer server.Close() //nolint:errcheck // may be closed already

	forward := func(to, from net.Conn) {
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			if err != nil || a.server.Load() != target {
				return
			}
			if _, err := to.Write(buffer[:n]); err != nil {
				return
			}
		}
	}
	go func() {
		forward(client, server)
		if a.server.Load() == target { // after a move, nothing from the old server reaches the client
			_ = client.Close()
		}
	}()
	forward(server, client)
}
