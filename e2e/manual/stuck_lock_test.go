package manual

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestStuckLock_DocumentedRecipeFreesLock(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	holder := g.Client(t, uuid.New())
	holder.Do(harness.Acquire("nightly-report", uuid.New(), 86400).With(harness.HolderHeader, "cron-2")).Granted(http.StatusCreated)

	// The operator knows only the lock's name, and looks up the rest in the console.
	find := func(path, pattern string) string {
		t.Helper()
		_, page := g.AdminGet(path)
		match := regexp.MustCompile(pattern).FindStringSubmatch(page)
		if match == nil {
			t.Fatalf("the console's page %s has no match for %s:\n%s", path, pattern, page)
		}
		return match[1]
	}
	project := find("/?q=nightly-report", `/projects/([0-9a-f-]{36})/locks/nightly-report`)
	token := find("/projects/"+project+"/locks/nightly-report", `(?s)Held by <b>cron-2</b>.*Fencing token</dt><dd><code>(\d+)`)

	_, section, _ := strings.Cut(harness.ReadFile(t, "../../docs/outages.md"), "\n## A lock is stuck\n")
	section, _, _ = strings.Cut(section, "\n## ")
	script := strings.NewReplacer(
		"6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", project, "1797511857762641", token, "http://127.0.0.1:8080", g.URL,
	).Replace(strings.Join(fixture.CodeBlocks(t, harness.WriteFile(t, "section.md", section), "sh"), ""))
	follow := func() string {
		return harness.RunShell(t, "exec <<< y\n"+script, "GATEWAY_JWT_SECRET="+g.Settings["GATEWAY_JWT_SECRET"])
	}

	if got := follow(); !fixture.ContainsAll(got, []string{"is held by cron-2", "Freed."}) {
		t.Errorf("the recipe printed\n%swant the holder, and that the lock was freed", got)
	}
	holder.Read("nightly-report").Free()
	g.WantAdmin("/audit?project="+project, http.StatusOK, `"key_id":"operator"`)

	// An operator who acts too late must not take the lock away from the next worker.
	holder.Do(harness.Acquire("nightly-report", uuid.New(), 86400).With(harness.HolderHeader, "cron-3")).Granted(http.StatusCreated)
	script = "set +e\n" + script + "true\n"
	if got := follow(); !strings.Contains(got, "nothing was freed") {
		t.Errorf("with the former holder's fencing token, the recipe printed\n%swant it to free nothing", got)
	}
	holder.Read("nightly-report").Granted(http.StatusOK)
}
