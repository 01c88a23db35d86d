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
	relayTo        = flag.String("relay-to", "", "internal: the server that TestRelayProcess forwards to")
	relayRoundTrip = flag.Duration("relay-round-trip", 0, "internal: the latency that TestRelayProcess adds to a round trip")
)

// distant returns the address of a relay that adds latency to every round trip to server. The relay runs in its own
// process because the clients and checkers of all setups can keep this one busy, which would multiply the latency.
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
	t.Cleanup(func() { testkit.AwaitExit(t, cmd) }) // already killed when the test's context was canceled

	_, err = fmt.Fscanln(out, &address)
	must(t, err)
	return address
}

// TestRelayProcess is the process that distant starts. It prints its address and runs until stdin is closed.
func TestRelayProcess(t *testing.T) {
	if *relayTo == "" {
		t.Skip("the distant setups start this as a separate process")
	}

	fmt.Println(relay.Distant(t, *relayTo, *relayRoundTrip))
	_, _ = io.Copy(io.Discard, os.Stdin)
}
