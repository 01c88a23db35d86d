package assembly

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestPolicyChange_IsLogged(t *testing.T) {
	const deny = "unlisted_projects: deny\n"
	const four = "projects: {#1: {}, #2: {}, #3: {}, #4: {}}"
	parse := func(text string) *policy.Policy {
		p, err := policy.Parse("policy.yaml", []byte(strings.ReplaceAll(text, "#", "00000000-0000-4000-8000-00000000000")))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}

	for _, c := range []struct{ before, after, level, counts string }{
		{deny + four, "\n\n" + deny + four, "INFO", "added=0 changed=0 shut_out=0"},
		{deny + four, deny + "projects: {#1: {}}", "WARN", "added=0 changed=0 shut_out=3"},
		{deny + four, deny + "projects: {#1: {revoked_keys: [a]}, #2: {suspended: fully}, #3: {}, #5: {}}", "INFO", "added=1 changed=1 shut_out=2"},
		{four, "default: {max_leases: 1}\n" + four, "INFO", "added=0 changed=4 shut_out=0"},
		{four, "projects: {#1: {}}", "INFO", "shut_out=0"},
		{four, deny + four, "WARN", "shut_out=0"},
	} {
		var log testkit.Log
		logPolicyChange(slog.New(slog.NewTextHandler(&log, nil)), parse(c.before), parse(c.after))
		if log.Count("level="+c.level, c.counts) != 1 {
			t.Errorf("from %q to %q: logged %q, want %s with %s", c.before, c.after, log.String(), c.level, c.counts)
		}
	}
}
