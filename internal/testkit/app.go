package testkit

import (
	"errors"
	"net"
	"sync"
	"testing"
	"time"
)

// App is the subset of *fiber.App that ServeApp needs. Using the concrete type would link Fiber into every package's tests.
type App interface {
	Listener(net.Listener) error
	ShutdownWithTimeout(time.Duration) error
}

// ServeApp serves app on listener until the test ends or the returned function is called. Either way, shutdown waits
// for in-flight requests.
func ServeApp(t testing.TB, app App, listener net.Listener) (stop func()) {
	listener = onceCloseListener{listener, sync.OnceValue(listener.Close)}
	served := make(chan error, 1)
	go func() { served <- app.Listener(listener) }()

	// Fiber's shutdown does nothing if the goroutine above hasn't started serving yet. Closing the listener always ends
	// that goroutine, so close it first and then shut down the app.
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
