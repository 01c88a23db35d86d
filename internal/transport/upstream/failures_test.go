package upstream

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// serve sends sequential requests and returns the instances that served them. Requests to the failing instances fail.
func (n *network) serve(requests int, failing string) (served string) {
	for range requests {
		c := n.get()
		name := short(c.instance.address)
		c.Outcome = Succeeded
		if strings.Contains(failing, name) {
			c.Outcome = Failed
		}
		n.Release(c, true)
		served += name
	}
	return served
}

func (n *network) wantStates(want string) {
	n.t.Helper()
	var got []string
	for _, s := range n.Status() {
		got = append(got, s.State)
	}
	if fmt.Sprint(got) != want {
		n.t.Errorf("the states are %v, want %s", got, want)
	}
}

func TestPool_SkipsAFailingInstanceUntilItRecovers(t *testing.T) {
	simulate(t, "127.0.0.1 127.0.0.2 127.0.0.3", func(t *testing.T, n *network) {
		n.wantStates("[unused]")
		if got := n.serve(14, "2"); got != "12312312313131" {
			t.Errorf("at first: served by %s, want instance 2 skipped after four failures", got)
		}
		n.wantStates("[up failing up]")
		busy := []*Conn{n.get(), n.get(), n.get(), n.get()}
		if got := n.serve(4, "2"); strings.Contains(got, "2") {
			t.Errorf("while the others are busy: served by %s, want no requests to instance 2", got)
		}
		time.Sleep(probePause)
		if got := n.serve(6, "2"); strings.Count(got, "2") != 1 {
			t.Errorf("after a pause: served by %s, want one probe to instance 2", got)
		}
		for _, c := range busy {
			n.Release(c, true)
		}
		time.Sleep(probePause)
		if got := n.serve(9, ""); strings.Count(got, "2") != 3 {
			t.Errorf("after recovery: served by %s, want three requests to instance 2", got)
		}
		n.wantStates("[up up up]")
	})
}

func TestPool_KeepsInstancesAfterRequestsThatFailEverywhere(t *testing.T) {
	simulate(t, "127.0.0.1 127.0.0.2 127.0.0.3 127.0.0.4", func(t *testing.T, n *network) {
		n.refusing = "4"
		n.serve(100, "123")
		n.wantStates("[up up up unreachable]")
		var together []*Conn
		for range 30 {
			together = append(together, n.get())
		}
		for _, name := range "123" { // one instance responds to all of its requests first
			for _, c := range together {
				if short(c.instance.address) == string(name) {
					c.Outcome = Failed
					n.Release(c, true)
				}
			}
		}
		if got := n.serve(9, ""); strings.Count(got, "1") != 3 || strings.Count(got, "2") != 3 {
			t.Errorf("after failures at every reachable instance: served by %s, want three requests each to instances 1 and 2", got)
		}
	})
}

// drop simulates an instance that closes c without responding. It reports whether the instance is then skipped.
func (n *network) drop(c *Conn) bool {
	skipped := n.Avoid(c)
	n.Release(c, false)
	time.Sleep(avoidDuration)
	n.Expire(time.Hour)
	return skipped
}

func TestPool_SkipsAnInstanceThatClosesNewConnections(t *testing.T) {
	simulate(t, "127.0.0.1 127.0.0.2", func(t *testing.T, n *network) {
		if !n.drop(n.get()) {
			t.Error("the first instance isn't skipped")
		}
		if n.drop(n.get()) {
			t.Error("the last usable instance is skipped")
		}
		if got := n.serve(4, ""); got != "2222" {
			t.Errorf("during the pause: served by %s, want 2222", got)
		}

		time.Sleep(skipAfterRefusal)
		if got := n.serve(4, ""); got != "1212" {
			t.Errorf("after the pause: served by %s, want 1212", got)
		}
	})
}

// Otherwise, a client could take instances out of rotation by sending a request that makes them close the connection.
func TestPool_KeepsAnInstanceThatClosesAConnectionButServesOthers(t *testing.T) {
	simulate(t, "127.0.0.1 127.0.0.2", func(t *testing.T, n *network) {
		n.serve(2, "")
		fresh, err := n.Connect(t.Context())
		if err != nil || n.drop(fresh) {
			t.Errorf("connection closed right after a success: the instance was skipped or Connect failed (error: %v), want neither", err)
		}

		time.Sleep(assumeUpFor)
		if n.drop(n.Idle()) {
			t.Error("the instance was skipped for closing a reused connection, want it kept")
		}
	})
}
