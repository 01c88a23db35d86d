package main

import (
	"context"
	"crypto/subtle"
	"errors"
	"log"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
)

// shop holds what the handlers need.
type shop struct {
	secret   []byte
	password string // password for ada, the only user
	carts    *locks.Client
}

func newApp(g *gateway.Gateway, secret []byte, password string) *fiber.App {
	s := shop{secret: secret, password: password, carts: g.Locks(cartsProject)}

	app := fiber.New(fiber.Config{ErrorHandler: renderError})
	g.Protect(app)
	app.Post("/login", s.login)
	app.Post("/checkout", s.checkout)
	return app
}

// login signs a token that the gateway accepts for an hour.
func (s shop) login(c *fiber.Ctx) error {
	isPassword := subtle.ConstantTimeCompare([]byte(c.FormValue("password")), []byte(s.password)) == 1
	if c.FormValue("user") != "ada" || !isPassword {
		return fiber.NewError(fiber.StatusUnauthorized, "The user name or the password is wrong.")
	}

	token, err := auth.Mint(s.secret, auth.Grant{
		Kind: auth.AuthUser, Project: shopProject, UserID: "ada",
		IssuedAt: time.Now(), ExpiresAt: time.Now().Add(time.Hour),
	})
	if err != nil {
		return err
	}
	return c.JSON(fiber.Map{"token": token})
}

// checkout charges a user's cart, one request at a time across all copies of the app.
func (s shop) checkout(c *fiber.Ctx) error {
	caller, _ := gateway.CallerOf(c)
	cart := "cart:" + caller.Project.String() + ":" + caller.UserID

	err := s.carts.WithLock(c.UserContext(), cart, func(ctx context.Context, lease *locks.Lease) error {
		if err := pretendToWork(ctx, 20*time.Millisecond); err != nil {
			return err
		}
		return c.JSON(fiber.Map{"order": lease.FencingToken}) // a real app saves the token with the order
	}, locks.Wait(5*time.Second))

	if _, isHeld := errors.AsType[*locks.HeldError](err); isHeld {
		return fiber.NewError(fiber.StatusConflict, "Another checkout of this cart is still running.")
	}
	return err
}

// renderError writes the app's own errors and the gateway's refusals in the same format.
func renderError(c *fiber.Ctx, err error) error {
	problem, ok := errors.AsType[*fiber.Error](err) // also matches a *gateway.Refusal
	if !ok {
		log.Println("request failed:", err)
		problem = fiber.ErrInternalServerError
	}
	return c.Status(problem.Code).JSON(fiber.Map{"status": problem.Code, "detail": problem.Message}, "application/problem+json")
}
