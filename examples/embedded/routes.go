package main

import (
	"errors"
	"log"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/recover"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/customers"
)

type saas struct {
	g  *gateway.Gateway
	db database
}

func (s saas) newApp() *fiber.App {
	app := fiber.New(fiber.Config{ErrorHandler: renderError, ReadTimeout: time.Minute})
	app.Use(recover.New()) // otherwise a handler's panic ends the process
	s.g.Protect(app)
	app.Post("/auth/signup", s.signUp)
	app.Post("/auth/login", s.logIn)
	app.Get("/api/hello", func(c *fiber.Ctx) error { return c.JSON(fiber.Map{"hello": "world"}) }) // the product

	// Only the owner's login may reach these pages, or a capped key could lift its own limit.
	app.Get("/account/keys", page(s.listKeys))
	app.Post("/account/keys", page(s.issueKey))
	app.Patch("/account/keys/:id", page(s.capKey))
	app.Delete("/account/keys/:id", page(s.revokeKey))
	app.Get("/account/usage", page(s.showUsage))
	app.Get("/account/usage/days", page(s.showDays))
	app.Post("/account/upgrade", page(s.upgrade))
	app.Get("/account/requests/:id", page(s.findRequests))
	return app
}

// page takes the project from the caller's token. With one from a form or a URL, customers could manage each other.
func page(handle func(*fiber.Ctx, uuid.UUID) (any, error)) fiber.Handler {
	return func(c *fiber.Ctx) error {
		caller, _ := gateway.CallerOf(c)
		body, err := handle(c, caller.Project)
		if err != nil {
			return err
		}
		c.Set("Cache-Control", "no-store") // it may contain a key
		return c.JSON(body)
	}
}

func (s saas) listKeys(c *fiber.Ctx, project uuid.UUID) (any, error) {
	keys, err := s.g.Customers().Keys(c.UserContext(), project)
	shown := []fiber.Map{}
	for _, key := range keys {
		row := fiber.Map{"id": key.ID, "label": key.Label, "last_four": key.LastFour, "works": key.IsLive(time.Now()), "limits": key.Limits}
		if key.Quota != nil { // nil while usage can't be read
			row["credits_used"] = key.Quota.CreditsPerMonth.Used
		}
		shown = append(shown, row)
	}
	return shown, err
}

func (s saas) issueKey(c *fiber.Ctx, project uuid.UUID) (any, error) {
	options := customers.KeyOptions{Label: c.FormValue("label")}
	if c.FormValue("credits") != "" {
		options.Limits = []customers.Field{monthlyCap(c)}
	}
	key, err := s.g.Customers().IssueKey(c.UserContext(), project, options)
	return fiber.Map{"id": key.ID, "key": key.Secret}, err
}

func (s saas) capKey(c *fiber.Ctx, project uuid.UUID) (any, error) {
	key, err := s.g.Customers().UpdateKey(c.UserContext(), project, c.Params("id"), monthlyCap(c))
	return fiber.Map{"id": key.ID, "limits": key.Limits}, err
}

// monthlyCap returns the key's limit from the form. The registry refuses any text but "unlimited".
func monthlyCap(c *fiber.Ctx) customers.Field {
	if credits, err := strconv.ParseInt(c.FormValue("credits"), 10, 64); err == nil {
		return customers.Limit("credits_per_month", credits)
	}
	return customers.Limit("credits_per_month", c.FormValue("credits"))
}

func (s saas) revokeKey(c *fiber.Ctx, project uuid.UUID) (any, error) {
	key, err := s.g.Customers().RevokeKey(c.UserContext(), project, c.Params("id"))
	return fiber.Map{"revoked": key.ID}, err
}

func (s saas) showUsage(c *fiber.Ctx, project uuid.UUID) (any, error) {
	quota, err := s.g.Customers().Quota(c.UserContext(), project)
	return fiber.Map{"plan": quota.Plan, "credits": quota.CreditsPerMonth}, err
}

// showDays returns a row for each day of the billing month so far, for the project or for the key in the query.
func (s saas) showDays(c *fiber.Ctx, project uuid.UUID) (any, error) {
	usage, err := s.g.Customers().Usage(c.UserContext(), project, customers.UsageQuery{Key: c.Query("key")})
	return usage.Rows, err
}

func (s saas) upgrade(c *fiber.Ctx, project uuid.UUID) (any, error) {
	changed, err := s.g.Customers().Update(c.UserContext(), project, customers.Plan("pro")) // a real app first asks for a card
	return fiber.Map{"plan": changed.Plan}, err
}

// findRequests shows only some fields, because a whole event names your hosts.
func (s saas) findRequests(c *fiber.Ctx, project uuid.UUID) (any, error) {
	events, err := s.g.Customers().Requests(c.UserContext(), project, c.Params("id"))
	shown := []fiber.Map{}
	for _, e := range events {
		shown = append(shown, fiber.Map{"time": e.Time, "path": e.Path, "status": e.Status, "credits": e.Credits})
	}
	return shown, err
}

// renderError gives the app's errors and the gateway's refusals one format. The registry's messages aren't for customers.
func renderError(c *fiber.Ctx, err error) error {
	problem, isPublic := errors.AsType[*fiber.Error](err) // also matches a *gateway.Refusal
	switch {
	case isPublic:
	case errors.Is(err, customers.ErrNotFound):
		problem = fiber.ErrNotFound
	case errors.Is(err, customers.ErrInvalid), errors.Is(err, customers.ErrConflict):
		problem = fiber.ErrUnprocessableEntity
	default:
		log.Println("request failed:", err)
		problem = fiber.ErrServiceUnavailable
	}
	return c.Status(problem.Code).JSON(fiber.Map{"status": problem.Code, "detail": problem.Message}, "application/problem+json")
}
