package embedded

import (
	"slices"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
)

// appWatcher keeps the layout of one app current, and wraps the handlers that the host adds. Protect, Handler and the
// guards of one gateway share it.
type appWatcher struct {
	app     *fiber.App
	gateway *hostState
	current atomic.Pointer[layout]
	done    map[*fiber.Route]int // how many of each route's handlers wrapNew has processed; guarded by stackMu
}

func (e Handlers) watcherOf(app *fiber.App) *appWatcher {
	watcher, ok := e.shared.apps.Load(app)
	if !ok {
		watcher, _ = e.shared.apps.LoadOrStore(app, &appWatcher{app: app, gateway: e.shared, done: map[*fiber.Route]int{}})
	}
	return watcher.(*appWatcher) //nolint:errcheck // the map has nothing else
}

// layout returns the app's layout. The handlers after its root have been wrapped.
func (w *appWatcher) layout() *layout {
	if l := w.upToDate(); l != nil {
		return l
	}

	stackMu.Lock()
	defer stackMu.Unlock()
	if l := w.upToDate(); l != nil {
		return l
	}

	l := newLayout(w.app, w.gateway)
	isWrapped := map[*fiber.Handler]bool{} // the routes of different methods can share their handlers
	for _, method := range w.app.Config().RequestMethods {
		w.wrapNew(l.byMethod[method], isWrapped)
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

// wrapNew wraps the handlers of one method that the host has added after the root since the last call. The caller must
// hold stackMu. Requests may be in flight, as long as none has passed the root.
func (w *appWatcher) wrapNew(routes []*hostRoute, isWrapped map[*fiber.Handler]bool) {
	var root *checkpoint // Protect's if it has come by now, and otherwise the root Handler's
	var guards []*prefixGuard

	for _, r := range routes {
		route := r.route
		if root != nil && w.done[route] < len(route.Handlers) { // requests are reading the root's slice, but not this one
			route.Handlers = slices.Clone(route.Handlers) // the host may use the same slice elsewhere
		}

		for i := r.beforeRoot; i < len(route.Handlers); i++ {
			switch handler := route.Handlers[i]; {
			case root == nil, w.gateway.ownKindOf(handler) == kindProtect:
				root = identify(handler).check
			case i >= w.done[route] && kindOf(handler) == kindOther && !isWrapped[&route.Handlers[i]]:
				isWrapped[&route.Handlers[i]] = true
				route.Handlers[i] = root.wrap(handler, r, slices.Clip(guards))
			}
		}
		w.done[route] = len(route.Handlers)
		guards = append(guards, prefixGuardsIn(w.app, route, r.pattern.isPrefix)...)
	}
}

// layoutForCheck returns the layout of an app in which a request has reached a guard or an endpoint. The first such
// request triggers the warnings about setup problems that might not cause a refusal.
func (e Handlers) layoutForCheck(app *fiber.App) *layout {
	l := e.watcherOf(app).layout()
	l.warned.Do(func() {
		if e.shared.onFirstRequest != nil {
			e.shared.onFirstRequest()
		}
		if e.shared.hasGuard.Load() {
			e.watchBodyLimit(app)
		} else if l.unsafeCookies != nil {
			e.log().Warn(l.unsafeCookies.text)
		}
	})
	return l
}
