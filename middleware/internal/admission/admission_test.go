package admission

import (
	"bytes"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestAdmission_CountsAnOldSecretOncePerRequest(t *testing.T) {
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{bytes.Repeat([]byte("n"), 32), requesttest.Secret}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	credentials, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	key, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	if err != nil {
		t.Fatal(err)
	}
	a := &Admission{Credentials: credentials, Policy: func() *policy.Policy { return nil }}
	c := &fasthttp.RequestCtx{}
	request.SetRecord(c, &request.Record{})
	c.Request.Header.Set(fiber.HeaderAuthorization, "Bearer "+key)
	for range 3 {
		if _, err := a.Authenticate(c); err != nil {
			t.Fatal(err)
		}
	}
	if got := a.OldSecrets.Load(); got != 1 {
		t.Errorf("counted %d times, want 1", got)
	}
}
