package upstream

import (
	"testing"
	"time"
)

// serveOne simulates one successful request.
func (n *network) serveOne() {
	c := n.get()
	c.Outcome = Succeeded
	n.Release(c, false)
}

func TestStatus_AddressThatHasNeverWorked(t *testing.T) {
	for name, c := range map[string]struct{ addresses, refusing, silent, want string }{
		"the other family serves": {"::1 127.0.0.2", "1", "", Unused},
		"it delays requests":      {"::1 127.0.0.2", "", "1", Unreachable},
		"its own family serves":   {"::1 ::3 127.0.0.2", "1", "", Unreachable},
	} {
		simulate(t, c.addresses, func(t *testing.T, n *network) {
			n.refusing = c.refusing
			n.silent = c.silent
			n.serveOne()

			if got := n.Status()[0].State; got != c.want {
				t.Errorf("%s: the address is %s, want %s", name, got, c.want)
			}
		})
	}
}

func TestStatus_FailingAddressOfADualStackHostIsUnreachable(t *testing.T) {
	for name, fail := range map[string]func(*network){
		"it has worked before": func(n *network) {
			n.serveOne()
			n.refusing = "1"
			n.serveOne()
		},
		"it accepts requests and drops them": func(n *network) {
			c := n.get()
			n.Avoid(c)
			n.Release(c, false)
			n.serveOne()
		},
		"the other family has stopped serving": func(n *network) {
			n.refusing = "1"
			n.serveOne()
			n.refusing = "12"
			_, _ = n.Connect(n.t.Context()) // the status shows the failure
		},
	} {
		simulate(t, "::1 127.0.0.2", func(t *testing.T, n *network) {
			fail(n)
			failed := time.Now()
			time.Sleep(5 * time.Minute)

			if got := n.Status()[0]; got.State != Unreachable || failed.Sub(got.LastAttempt).Abs() > time.Second {
				t.Errorf("%s: the address is %s as of %v, want %s as of %v", name, got.State, got.LastAttempt, Unreachable, failed)
			}
		})
	}
}
