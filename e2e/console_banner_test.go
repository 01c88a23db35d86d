package e2e

import (
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestConsole_ShowsACriticalNoticeAsABannerAndInTheTitle(t *testing.T) {
	t.Parallel()
	policy := writeFile(t, "policy.yaml", "{}")
	g := start(t, settings{"GATEWAY_POLICY_FILE": policy})
	failJob(g.client(t, uuid.New()), "report") // only a warning at first

	b := openBrowser(t)
	b.open(g.admin)
	b.waitFor("has failed")
	isCalm := func() bool { return evaluate[string](b, "document.title") == "Overview – Gateway" }
	if !isCalm() {
		t.Errorf("with only a warning, the title is %q, want the usual one", evaluate[string](b, "document.title"))
	}

	rewrite(t, policy, "unknown: field")
	g.signal(syscall.SIGHUP)
	b.waitFor("was refused")
	if title := evaluate[string](b, "document.title"); !hasAll(title, []string{"Critical: ", "was refused"}) {
		t.Errorf("with a critical notice, the title is %q, want that notice", title)
	}

	areRed := evaluate[string](b, `[...document.querySelectorAll('.trouble li')].map(notice => {
		const [red, green, blue] = getComputedStyle(notice).backgroundColor.match(/\d+/g)
		return red > 3 * Math.max(green, blue)
	}).join()`)
	if areRed != "true,false" {
		t.Errorf("the critical notice and the warning are red: %s, want true,false", areRed)
	}
	evaluate[any](b, contents(t, "testdata/express/node_modules/axe-core/axe.min.js"))
	b.wantAccessible("with a banner")

	// A hidden tab is refreshed rarely, so let its clock run faster.
	evaluate[bool](b, `{
		const now = performance.now.bind(performance)
		performance.now = () => 100 * now()
		Object.defineProperty(document, 'hidden', { value: true }).hidden
	}`)
	rewrite(t, policy, "{}")
	g.signal(syscall.SIGHUP)
	testkit.Eventually(t, "the hidden tab has the usual title again", isCalm)
}
