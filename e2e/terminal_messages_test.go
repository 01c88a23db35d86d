package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestMessages_WrapOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	const width = 40
	valid := harness.Settings{"GATEWAY_JWT_SECRET": "b1946ac92492d2347c6235b4d2611184", "GATEWAY_STORE": harness.BoltURL(t)}
	isTooLong := func(line string) bool { return len(line) > width && len(strings.Fields(line)) > 1 }

	for _, c := range []struct {
		environ harness.Settings
		command string
		whole   string // text that must stay on one line
	}{
		{nil, "audit", "gateway audit -h"},
		{nil, "check", "openssl rand -base64 48"},
		{nil, "locks", "source gateway-data/env"},
		{valid, "check", valid["GATEWAY_STORE"]},
	} {
		screen := harness.RunInTerminal(t, harness.Command(t, c.environ, c.command), width).Stdout
		if !strings.Contains(screen, c.whole) || slices.ContainsFunc(strings.Split(screen, "\n"), isTooLong) {
			t.Errorf("gateway %s: want at most %d columns and %q on one line, but got\n%s", c.command, width, c.whole, screen)
		}

		piped := harness.Call(t, c.environ, "", c.command)
		if text := piped.Stderr + piped.Stdout; !slices.ContainsFunc(strings.Split(text, "\n"), isTooLong) {
			t.Errorf("gateway %s in a pipe: want unwrapped lines, but got\n%s", c.command, text)
		}
	}
}
