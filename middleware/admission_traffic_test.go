package middleware

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/health/traffic"
)

// removedProjects is a registry from which every project was removed.
type removedProjects struct{ policy.Registry }

func (removedProjects) Registration(uuid.UUID) *policy.Registration {
	return &policy.Registration{Removed: true}
}

// The project is the only customer, so its refusals alone can be a problem.
func TestShutOut_CountsOnlyUnintendedRefusals(t *testing.T) {
	project := uuid.New()
	right, wrong := []byte(strings.Repeat("r", 32)), []byte(strings.Repeat("w", 32))
	sign := func(secret []byte, header map[string]any, expires int64) string {
		claims := jwt.MapClaims{"role": "service_role", "project_id": project, "jti": "key", "exp": expires}
		token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
		if header != nil {
			token.Header = header
		}
		text, _ := token.SignedString(secret)
		return text
	}
	const future = 1 << 32
	valid, forged := sign(right, nil, future), sign(wrong, nil, future)
	unknownKey := sign(wrong, map[string]any{"alg": "HS256", "kid": "gone"}, future)

	for name, c := range map[string]struct {
		policy      string
		registry    policy.Registry
		credentials []string
		cause       string // empty if it's no problem
	}{
		"replaced secret":      {policy: "{}", credentials: []string{forged}, cause: "wrongly signed"},
		"replaced key set":     {policy: "{}", credentials: []string{unknownKey}, cause: "wrongly signed"},
		"unlisted":             {policy: "unlisted_projects: deny\nprojects: {" + uuid.NewString() + ": {}}", credentials: []string{valid}, cause: "doesn't list"},
		"forged, but admitted": {policy: "{}", credentials: []string{valid, forged, unknownKey}},
		"garbage":              {policy: "{}", credentials: []string{"a.b.c", "admin", project.String()}},
		"expired key":          {policy: "{}", credentials: []string{sign(right, nil, 1)}},
		"revoked key":          {policy: "projects: {PROJECT: {revoked_keys: [key]}}", credentials: []string{valid}},
		"suspended":            {policy: "projects: {PROJECT: {suspended: fully}}", credentials: []string{valid}},
		"removed":              {policy: "{}", registry: removedProjects{}, credentials: []string{valid}},
	} {
		current, err := policy.Parse("policy.yaml", []byte(strings.ReplaceAll(c.policy, "PROJECT", project.String())))
		if err != nil {
			t.Fatal(err)
		}

		synctest.Test(t, func(t *testing.T) {
			got := problemsAfter(t, current.WithRegistry(c.registry), right, project, c.credentials)
			if (got != "[]") != (c.cause != "") || !strings.Contains(got, c.cause) || strings.Contains(got, project.String()) {
				t.Errorf("%s: got the problems %s, want the cause %q, and no project", name, got, c.cause)
			}
		})
	}
}

// problemsAfter sends credentials for 80 seconds to a gateway with one customer.
func problemsAfter(t *testing.T, current *policy.Policy, secret []byte, customer uuid.UUID, credentials []string) string {
	t.Helper()
	watch := traffic.Start(traffic.Config{
		Usage: func(context.Context, []uuid.UUID) (map[uuid.UUID]int64, error) {
			return map[uuid.UUID]int64{customer: 1}, nil
		},
		SecretsDiffer: func(context.Context) bool { return false },
		IsBlocked:     func(uuid.UUID) bool { return false },
		Logger:        slog.New(slog.DiscardHandler),
	})
	defer watch.Close() //nolint:errcheck // never fails

	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{secret}})
	if err != nil {
		t.Fatal(err)
	}
	cache, _ := auth.NewCache(verifier, time.Now)
	a := &Admission{Credentials: cache, Policy: func() *policy.Policy { return current }, Traffic: watch}

	for range 80 {
		for _, credential := range credentials {
			var c fasthttp.RequestCtx
			c.SetUserValue(recordKey{}, &Record{})
			_, _ = a.verify(&c, []byte(credential))
		}
		time.Sleep(time.Second)
	}
	return fmt.Sprint(watch.Problems())
}
