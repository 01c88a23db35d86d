package embedded

import (
	"sync"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
)

// appWatcher keeps the layout of one app current, and wraps the handlers that the host adds. Protect, Handler and the
// guards of one gateway share it.
type appWatcher struct {
	app      *fiber.App
	current  atomic.Pointer[layout]
	wrappers []*wrapper // guarded by stackMu

	wrapsAfterHandler sync.Once // adds the wrapper for a root Handler
	firstCheck        sync.Once // calls hostState.onFirstRequest
}

func (e Handlers) watcherOf(app *fiber.App) *appWatcher {
	watcher, ok := e.shared.apps.Load(app)
	if !ok {
		watcher, _ = e.shared.apps.LoadOrStore(app, &appWatcher{app: app})
	}
	return watcher.(*appWatcher) //nolint:errcheck // the map has nothing else
}

// layout returns the app's layout. All wrappers have processed it.
func (w *appWatcher) layout() *layout {
	if l := w.upToDate(); l != nil {
		return l
	}

	stackMu.Lock()
	defer stackMu.Unlock()
	if l := w.upToDate(); l != nil {
		return l
	}

	l := newLayout(w.app)
	for _, wrapper := range w.wrappers {
		wrapper.wrapNew(l)
	}
	w.current.Store(l)
	return l
}

// upToDate returns the latest layout, or nil if the host has added a handler since.
func (w *appWatcher) upToDate() *layout {
	if l := w.current.Load(); l != nil && l.handlerCount == w.app.HandlersCount() {
		return l
	}
	return nil
}

func (w *appWatcher) addWrapper(added *wrapper) {
	stackMu.Lock()
	defer stackMu.Unlock()

	w.wrappers = append(w.wrappers, added)
	if l := w.upToDate(); l != nil {
		added.wrapNew(l)
	}
}

// layoutForCheck returns the layout of an app in which a request has reached a guard or an endpoint. The first such
// request triggers the warnings about the app's setup.
func (e Handlers) layoutForCheck(app *fiber.App) *layout {
	w := e.watcherOf(app)
	if e.shared.onFirstRequest != nil {
		w.firstCheck.Do(e.shared.onFirstRequest)
	}

	l := w.layout()
	l.warned.Do(func() {
		stackMu.Lock()
		defer stackMu.Unlock()
		e.warnAboutSetup(app, l)
	})
	return l
}
