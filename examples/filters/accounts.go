package main

import (
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/session"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
)

// project is the project that all users belong to.
const project = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"

// accounts manages a single user, ada, and keeps her sessions in memory. If you run several gateways, keep the sessions
// in a shared Storage with a short timeout.
type accounts struct {
	password string
	port     string // port for the login and logout routes

	// These fields are set by open.
	settings configs.Settings
	secret   atomic.Pointer[[]byte] // current signing secret
	sessions *session.Store
	listener net.Listener
}

// open sets up the session store and serves the login and logout routes until stop is called.
func (a *accounts) open(settings configs.Settings) (stop func() error, err error) {
	if a.password == "" {
		return nil, errors.New("ADA_PASSWORD: missing; choose a password for the user ada")
	}
	a.settings = settings
	a.sessions = session.New(session.Config{CookieHTTPOnly: true, CookieSameSite: "Lax"}) // also set CookieSecure if clients use HTTPS

	// Follow changes to the secret file. After a rotation, the gateway refuses tokens signed with the old secret.
	if err := a.useKeys(settings.SecretBytes(), nil); err != nil {
		return nil, err
	}
	keys, err := settings.FollowKeys(a.useKeys)
	if err != nil {
		return nil, err
	}

	// The policy uses this address as the upstream for /account. Listen on loopback only, because the app trusts the
	// gateway's headers.
	if a.listener, err = net.Listen("tcp", "127.0.0.1:"+a.port); err != nil {
		return nil, errors.Join(fmt.Errorf("ACCOUNT_PORT: %w", err), keys.Close())
	}
	served := make(chan error, 1)
	go func() { served <- a.app().Listener(a.listener) }()

	// stop runs after the gateway's last request, so there are no requests to drain.
	return func() error { return errors.Join(a.listener.Close(), <-served, keys.Close()) }, nil
}

func (a *accounts) useKeys(secrets [][]byte, _ []byte) error {
	if len(secrets) == 0 {
		return errors.New("GATEWAY_JWT_SECRET: missing; this program signs credentials with it")
	}
	a.secret.Store(&secrets[0])
	return nil
}

// find turns a session cookie into a user's token. The token never leaves this process.
func (a *accounts) find(c *fiber.Ctx) (string, error) {
	if c.Get("Authorization") != "" {
		return "", nil // the client sent its own credential, which the gateway will check
	}

	s, err := a.sessions.Get(c)
	if err != nil {
		return "", err
	}
	user, isLoggedIn := s.Get("user").(string)
	if !isLoggedIn {
		return "", nil
	}
	if since, ok := s.Get("since").(int64); ok {
		c.Locals(loginTime{}, time.Unix(since, 0))
	}

	// Truncating the time yields the same token for a whole minute, so the gateway can reuse its cached verification.
	// When choosing the lifetime, note that WebSockets are closed when their token expires.
	issued := time.Now().Truncate(time.Minute)
	return auth.Mint(*a.secret.Load(), auth.Grant{
		Kind: auth.AuthUser, Project: uuid.MustParse(project), UserID: user, IssuedAt: issued, ExpiresAt: issued.Add(15 * time.Minute),
		Issuer: a.settings.JWTIssuer, Audience: a.settings.JWTAudience,
	})
}

// app returns a Fiber app that serves the account routes. They can't be filters, because a filter can't read the
// request body or send a successful response. The gateway treats the app like any other upstream.
func (a *accounts) app() *fiber.App {
	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	app.Post("/account/login", a.logIn)
	app.Post("/account/logout", a.logOut)
	app.Get("/account", func(c *fiber.Ctx) error {
		return c.JSON(fiber.Map{"user": c.Get("X-Volcano-User-Id"), "team": c.Get("X-Team")})
	})
	return app
}

func (a *accounts) logIn(c *fiber.Ctx) error {
	if c.FormValue("user") != "ada" || subtle.ConstantTimeCompare([]byte(c.FormValue("password")), []byte(a.password)) != 1 {
		return fiber.ErrUnauthorized
	}

	s, err := a.sessions.Get(c)
	if err != nil {
		return err
	}
	if err := s.Regenerate(); err != nil { // someone else may know the session ID that the client sent
		return err
	}
	s.Set("user", "ada")
	s.Set("since", time.Now().Unix())
	return s.Save()
}

func (a *accounts) logOut(c *fiber.Ctx) error {
	s, err := a.sessions.Get(c)
	if err != nil {
		return err
	}
	return s.Destroy()
}
