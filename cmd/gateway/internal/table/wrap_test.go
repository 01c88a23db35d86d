package table

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func wrapped(text string, width int) string {
	var out strings.Builder
	fmt.Fprint(Wrapper{Out: &out, Width: width, Commands: []string{"gateway audit", "gateway run", "chmod"}}, text)
	return out.String()
}

func TestWrapper_AlignsContinuationLines(t *testing.T) {
	const text = `gateway: the gateway runs, but its store doesn't respond
  - leases survive a restart of the server

info  To do:  Run gateway audit --all to see the requests.
`
	wantOutput(t, 0, wrapped(text, 0), "\n"+text)
	wantOutput(t, 38, wrapped(text, 38), `
gateway: the gateway runs, but its
  store doesn't respond
  - leases survive a restart of the
    server

info  To do:  Run gateway audit --all
              to see the requests.
`)
}

func TestWrapper_KeepsCommandsAndPathsWhole(t *testing.T) {
	for _, piece := range []string{
		"gateway audit",
		"gateway audit --lock sync: --since '2026-12-17 02:00' --user 'a, and b' | less -S",
		"LOCKS_KEY=$KEY gateway run job -- echo to the end; true",
		"chmod go-w /home/me/My Project",
		"/Users/me/Library/Application Support/my new policy.yaml",
		`C:\Program Files (x86)\Gateway\policy.yaml`,
		`"/srv/a directory  with a very long name, and a comma"`,
	} {
		text := "if it's the users' wish, use " + piece + ", and then try again\n"
		for width := 1; width < len(text); width++ {
			if got := wrapped(text, width); !strings.Contains(got, piece) {
				t.Fatalf("at width %d, want %q on one line, but got\n%s", width, piece, got)
			}
		}
	}
}

func TestWrapper_WrapsTheProseAroundACommand(t *testing.T) {
	const text = "gateway run: --wait must be a valid duration; use gateway run NAME -- COMMAND (to hold a lock)\n"
	wantOutput(t, 30, wrapped(text, 30), `
gateway run: --wait must be a
  valid duration; use
  gateway run NAME -- COMMAND
  (to hold a lock)
`)
}

func TestWrapper_ChangesOnlyWhitespace(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringMatching(`(gateway run|chmod| to |--|A=b| {1,3}|[a東'"/\\.,(\n-]){0,60}`).Draw(t, "text")
		width := rapid.IntRange(1, 60).Draw(t, "width")

		if got := wrapped(text, width); !slices.Equal(strings.Fields(got), strings.Fields(text)) {
			t.Fatalf("at width %d, %q became %q; want the same words", width, text, got)
		}
	})
}
