package testkit

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp/fasthttputil"
)

// lateApp is an app whose goroutine has to wait for a processor.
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
		time.Sleep(time.Minute) // fasthttp's cleaner of idle workers ends after its next pause
	})
}
