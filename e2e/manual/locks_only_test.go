package manual

import (
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const locksOnlyPage = "../../docs/locks-only.md"

// afterLocksOnly checks the page's claims about the finished setup. Two machines run the crontab as cron does: in sh, with
// only the crontab's variables. Then the first gateway is killed while a worker holds a lock for longer than its TTL.
const afterLocksOnly = `
cron() { env -i $(grep '^[A-Z_]*=' crontab.txt) /bin/sh -c "$(sed -n 's/^0 2 \* \* \* *//p' crontab.txt)"; }
cron > machine-1 2>&1 & MACHINE=$!
cron > machine-2 2>&1
wait $MACHINE
echo "cron mails: [$(cat machine-1 machine-2)]"
until gateway jobs | grep 'nightly-report.* ok '; do sleep 0.3; done

gateway run import --ttl 15s -- sh -c "kill -9 $FIRST; sleep 16; echo 'the worker has kept its lock'"
`

// TestLocksOnly_ManualWalkthrough runs all commands in docs/locks-only.md in one shell, on free ports.
func TestLocksOnly_ManualWalkthrough(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	public, admin := redistest.FreeAddr(t), redistest.FreeAddr(t)
	replacements := slices.Clone(manualSteps)
	for port, address := range map[string]string{
		"8080": public, "9090": admin, "8081": redistest.FreeAddr(t), "9091": redistest.FreeAddr(t),
		"6380": redistest.FreeAddr(t),
	} {
		_, free, _ := net.SplitHostPort(address)
		replacements = append(replacements, port, free)
	}

	script := strings.NewReplacer(replacements...).Replace(strings.Join(fixture.CodeBlocks(t, locksOnlyPage, "sh"), ""))
	out := harness.RunShell(t, saveRedisSettings(t)+script+afterLocksOnly, "GATEWAY_ADDR="+public, "GATEWAY_ADMIN_ADDR="+admin, "GATEWAY_STORE_TIMEOUT=20s")

	for _, want := range []string{"I hold the lock, with the token 1", "cron mails: [writing the report]\n", "the worker has kept its lock\n"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing from the output:\n%s", want, out)
		}
	}
}
