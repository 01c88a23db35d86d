package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"golang.org/x/crypto/bcrypt"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
)

// accountFile returns the name of the file that holds a user's project and password hash.
func accountFile(c *fiber.Ctx) string {
	return fmt.Sprintf("account-%x", sha256.Sum256([]byte(email(c))))
}

// email ignores case and surrounding spaces. Otherwise each spelling of an address would get its own free quota.
func email(c *fiber.Ctx) string { return strings.ToLower(strings.TrimSpace(c.FormValue("email"))) }

// signUp saves the project's UUID before the registry sees it, so that a retry uses the same one. A real app also
// verifies the email address, because each sign-up gets a free quota.
func (s saas) signUp(c *fiber.Ctx) error {
	hash, err := bcrypt.GenerateFromPassword([]byte(c.FormValue("password")), bcrypt.DefaultCost)
	if err != nil || email(c) == "" || len(c.FormValue("password")) < 8 {
		return fiber.NewError(fiber.StatusBadRequest, "Send an email address and a password of 8 to 72 bytes.")
	}
	if err := s.db.create(accountFile(c), fmt.Appendf(nil, "%s %s", uuid.New(), hash)); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return s.logIn(c)
}

// logIn completes the sign-up if necessary, and returns a short-lived token. To log out, the client discards it.
func (s saas) logIn(c *fiber.Ctx) error {
	account, err := os.ReadFile(s.db.path(accountFile(c)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	id, hash, _ := strings.Cut(string(account), " ")
	if bcrypt.CompareHashAndPassword([]byte(hash), []byte(c.FormValue("password"))) != nil {
		return fiber.NewError(fiber.StatusUnauthorized, "The email address or the password is wrong.")
	}

	// A conflict means that the customer has since been changed or removed, which a login must not undo.
	project := uuid.MustParse(id)
	if _, err := s.g.Customers().Add(c.UserContext(), project, customers.Plan("free")); err != nil && !errors.Is(err, customers.ErrConflict) {
		return err
	}

	token, err := s.g.Sign(auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "owner", ExpiresAt: time.Now().Add(15 * time.Minute)})
	if err != nil {
		return err
	}
	return c.JSON(fiber.Map{"token": token})
}
