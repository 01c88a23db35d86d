package e2e

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestConsole_PostsSearchesThatMayContainSecrets(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{})
	b := openBrowser(t)
	b.open(g.AdminURL)

	// A synthetic event runs the listener without leaving the page.
	const submit = `searchForm.elements.q.value = %q; searchForm.dispatchEvent(new Event('submit')); searchForm.method`
	for text, want := range map[string]string{
		"nightly-report":                              "get",
		"lockgw_0123456789abcdef":                     "post",
		"sk-eyJhbGciOiJIUzI1NiJ9":                     "post",
		"Bearer hunter2":                              "post",
		"/orders?api_key=hunter2":                     "post",
		"token: 7f3c0e52-b7a9-4d38-85e2-a0917b3d4f86": "post",
	} {
		got, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](fmt.Sprintf(submit, text)))
		if err != nil || got != want {
			t.Errorf("searching for %q: got method %q and error %v, want %q", text, got, err, want)
		}
	}
}
