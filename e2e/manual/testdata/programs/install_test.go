package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/encryptcookie"
	recovery "github.com/gofiber/fiber/v2/middleware/recover"
)

// TestInstall_EncryptCookie checks the warning in install.md and its workaround. If an upgrade of Fiber or fasthttp
// fixes one of the faults, delete it here and from that page.
func TestInstall_EncryptCookie(t *testing.T) {
	const value = `{"user":"ada"}`
	key := encryptcookie.GenerateKey()

	app := fiber.New()
	app.Get("/middleware", recovery.New(), encryptcookie.New(encryptcookie.Config{Key: key}), func(c *fiber.Ctx) error {
		c.Cookie(&fiber.Cookie{Name: "session", Value: c.Query("value", value)})
		return nil
	})
	app.Get("/set", func(c *fiber.Ctx) error {
		encrypted, err := encryptcookie.EncryptCookie(value, key)
		c.Cookie(&fiber.Cookie{Name: "session", Value: encrypted})
		return err
	})
	app.Get("/get", func(c *fiber.Ctx) error {
		decrypted, err := encryptcookie.DecryptCookie(c.Cookies("session"), key)
		if err != nil {
			return err
		}
		return c.SendString(decrypted)
	})

	get := func(target, cookies string) (cookie, body string) {
		request := httptest.NewRequest(http.MethodGet, target, nil)
		request.Header.Set("Cookie", cookies)
		response, err := app.Test(request, -1)
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(response.Body)
		cookie, _, _ = strings.Cut(response.Header.Get("Set-Cookie"), ";")
		return cookie, string(text)
	}

	if cookie, _ := get("/middleware", ""); cookie != "session="+value {
		t.Errorf("the middleware set %q, but the page says that it sends JSON in plain text", cookie)
	}
	if _, body := get("/middleware", "session=a; session=b"); !strings.Contains(body, "runtime error") {
		t.Errorf("a repeated cookie got %q, but the page says that the middleware panics", body)
	}

	for target, want := range map[string]string{"/set": value, "/middleware?value=earlier": "earlier"} {
		cookie, _ := get(target, "")
		if _, got := get("/get", cookie+"; "+cookie); got != want || strings.Contains(cookie, want) {
			t.Errorf("%s set %q, which the workaround read as %q; want an encrypted cookie with %q", target, cookie, got, want)
		}
	}
}
