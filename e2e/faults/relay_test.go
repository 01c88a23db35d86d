package faults

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

var (
	relayTo        = flag.String("relay-to", "", "internal: the server that TestRelayProcess leads to")
	relayRoundTrip = flag.Duration("relay-round-trip", 0, "internal: the time that TestRelayProcess adds to a round trip")
)

// distant returns an address at which every round trip to the server takes longer. The relay has a process of its own,
// because the clients and judges of all setups can keep this process busy, which would multiply the distance.
func distant(t *testing.T, server string, roundTrip time.Duration) (address string) {
	program, err := os.Executable()
	must(t, err)
	cmd := exec.CommandContext(t.Context(), program, "-test.run=^TestRelayProcess$", //nolint:gosec // this program
		"-relay-to="+server, "-relay-round-trip="+roundTrip.String())
	_, err = cmd.StdinPipe() // closed when this process ends, even if it's killed
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)

	must(t, cmd.Start())
	t.Cleanup(func() { testkit.AwaitExit(t, cmd) }) // the end of the test's context has killed it

	_, err = fmt.Fscanln(out, &address)
	must(t, err)
	return address
}

// TestRelayProcess is the process that distant starts. It prints its address, and runs until its input ends.
func TestRelayProcess(t *testing.T) {
	if *relayTo == "" {
		t.Skip("the distant setups start this as a process of its own")
	}

	fmt.Println(relay.Distant(t, *relayTo, *relayRoundTrip))
	_, _ = io.Copy(io.Discard, os.Stdin)
}
