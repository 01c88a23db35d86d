package testkit

import (
	"errors"
	"net"
	"sync"
	"testing"
	"time"
)

// App is a *fiber.App. With that type, the tests of all packages would have to link Fiber.
type App interface {
	Listener(net.Listener) error
	ShutdownWithTimeout(time.Duration) error
}

// ServeApp serves app on listener until the test ends or calls stop. Both wait for the requests in progress.
func ServeApp(t testing.TB, app App, listener net.Listener) (stop func()) {
	listener = onceCloseListener{listener, sync.OnceValue(listener.Close)}
	served := make(chan error, 1)
	go func() { served <- app.Listener(listener) }()

	// Fiber's shutdown does nothing if that goroutine hasn't run yet, so it comes last. A closed listener always ends it.
	var once sync.Once
	stop = func() {
		once.Do(func() {
			closeErr := listener.Close()
			serveErr := Receive(t, served, "the app to stop accepting connections")
			if err := errors.Join(closeErr, serveErr, app.ShutdownWithTimeout(maxWait)); err != nil {
				t.Errorf("stopping the app on %s: %v", listener.Addr(), err)
			}
		})
	}
	t.Cleanup(stop)
	return stop
}

// onceCloseListener is a listener that both the test and the app may close.
type onceCloseListener struct {
	net.Listener
	closeOnce func() error
}

func (l onceCloseListener) Close() error { return l.closeOnce() }
