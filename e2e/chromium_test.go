package e2e

import (
	"context"
	"sync"

	"github.com/chromedp/chromedp"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// chromium returns the browser that all tests share, because starting one takes seconds of CPU time.
var chromium = sync.OnceValues(func() (context.Context, error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.NoSandbox, // some machines don't support the sandbox, and we load only our own pages
		chromedp.DisableGPU,
		// Otherwise each window renders parts of its own user interface as web pages.
		chromedp.Flag("disable-features", "Translate,InitialWebUI,PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup"),
		chromedp.WSURLReadTimeout(harness.MaxWait),
	)
	allocator, cancel := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, closeFirstTab := chromedp.NewContext(allocator)
	closeChromium = func() {
		closeFirstTab()
		cancel()
	}
	return ctx, chromedp.Do(ctx, chromedp.Navigate("about:blank"))
})
