package testkit

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp/fasthttputil"
)

// lateApp is an app that starts serving late, as if its goroutine were waiting for a CPU.
type lateApp struct {
	*fiber.App
	hasEnded bool
}

func (a *lateApp) Listener(l net.Listener) error {
	time.Sleep(time.Second)
	defer func() { a.hasEnded = true }()
	return a.App.Listener(l)
}

func TestServeApp_StopsAnAppThatHasNotStartedYet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := &lateApp{App: fiber.New(fiber.Config{DisableStartupMessage: true})}
		stop := ServeApp(t, app, fasthttputil.NewInmemoryListener())

		stop()
		if !app.hasEnded {
			t.Error("the app still serves after stop has returned")
		}
		time.Sleep(time.Minute) // lets fasthttp's idle-worker cleanup goroutine wake up and exit
	})
}
