package e2e

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestConsole_TypicalAuditRowsFitInTwoLines(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	c := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), KeyID: "key_" + uuid.NewString()}))
	c.Do(harness.Acquire("nightly-report", uuid.New(), 60))
	c.Do(harness.Acquire("nightly-report", uuid.New(), 60))
	c.Do(harness.Get("/locks/reports/daily"))
	testkit.Eventually(t, "the page shows the last request", func() bool {
		_, page := g.AdminGet("/requests")
		return strings.Contains(page, "/locks/reports/daily")
	})

	b := openBrowser(t)
	b.resize(desktopWidth, phoneHeight, "light")
	b.open(g.AdminURL+"/requests", "/locks/reports/daily")

	const findTallCells = `[...document.querySelectorAll('.events td')].filter(cell => {
		const content = new Range()
		content.selectNodeContents(cell)
		return content.getBoundingClientRect().height > 2.5 * parseFloat(getComputedStyle(cell).lineHeight)
	}).map(cell => cell.innerText)`
	for _, text := range evaluate[[]string](b, findTallCells) {
		t.Errorf("%q takes more than two lines", text)
	}
}
