package e2e

import (
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestConsole_ShowsACriticalNoticeAsABannerAndInTheTitle(t *testing.T) {
	t.Parallel()
	policy := harness.WriteFile(t, "policy.yaml", "{}")
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": policy})
	failJob(t, g.Client(t, uuid.New()), "report") // only a warning at first

	b := openBrowser(t)
	b.open(g.AdminURL)
	b.waitFor("has failed")
	hasDefaultTitle := func() bool { return evaluate[string](b, "document.title") == "Overview – Gateway" }
	if !hasDefaultTitle() {
		t.Errorf("with only a warning, the title is %q, want the default title", evaluate[string](b, "document.title"))
	}

	harness.Rewrite(t, policy, "unknown: field")
	g.Signal(syscall.SIGHUP)
	b.waitFor("was refused")
	if title := evaluate[string](b, "document.title"); !fixture.ContainsAll(title, []string{"Critical: ", "was refused"}) {
		t.Errorf("with a critical notice, the title is %q, want that notice", title)
	}

	areRed := evaluate[string](b, `[...document.querySelectorAll('.trouble li')].map(notice => {
		const [red, green, blue] = getComputedStyle(notice).backgroundColor.match(/\d+/g)
		return red > 3 * Math.max(green, blue)
	}).join()`)
	if areRed != "true,false" {
		t.Errorf("red background on the critical notice and on the warning: got %s, want true,false", areRed)
	}
	evaluate[any](b, harness.ReadFile(t, "testdata/express/node_modules/axe-core/axe.min.js"))
	b.wantAccessible("with a banner")

	// A hidden tab rarely refreshes, so speed up its clock.
	evaluate[bool](b, `{
		const now = performance.now.bind(performance)
		performance.now = () => 100 * now()
		Object.defineProperty(document, 'hidden', { value: true }).hidden
	}`)
	harness.Rewrite(t, policy, "{}")
	g.Signal(syscall.SIGHUP)
	testkit.Eventually(t, "the hidden tab has the default title again", hasDefaultTitle)
}

func TestConsole_IsNotGreenOnceItsGatewayIsGone(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	b := openTab(t) // a failed refresh is logged to the browser's console
	b.open(g.AdminURL, "All is well")

	g.Kill()
	testkit.Eventually(t, "the page says that it's out of date", func() bool { return !evaluate[bool](b, "stale.hidden") })
	if evaluate[bool](b, "document.body.innerText.includes('All is well')") {
		t.Error("without a gateway, the page says that all is well")
	}
	if title := evaluate[string](b, "document.title"); title != "Out of date – Overview – Gateway" {
		t.Errorf("without a gateway, the title is %q, want it to start with Out of date", title)
	}
}
