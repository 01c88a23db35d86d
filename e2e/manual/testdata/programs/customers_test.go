package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/stores"
)

// saas is an app with the code and the policy of customers-in-go.md.
type saas struct {
	t      *testing.T
	g      *gateway.Gateway
	client *customers.Client
	app    *fiber.App
}

func (s *saas) open() error {
	// fragment: customers-in-go.md g.Customers()

	s.g = g
	s.client = client
	return nil
}

func newSaaS(t *testing.T) *saas {
	t.Chdir(t.TempDir())
	t.Setenv("GATEWAY_POLICY_FILE", os.Getenv("CUSTOMERS_POLICY"))
	t.Setenv("GATEWAY_JWT_SECRET", rand.Text()+rand.Text())
	t.Setenv("GATEWAY_STORE", "bolt://locks.db")
	t.Setenv("GATEWAY_REGISTRY", "bolt://registry.db")
	t.Setenv("GATEWAY_STORE_TIMEOUT", "20s") // a busy machine may need more than the default

	s := &saas{t: t, app: fiber.New()}
	must(t, s.open())
	t.Cleanup(func() { must(t, s.g.Close()) })

	app, client := s.app, s.client
	s.g.Protect(app)
	app.Get("/api", hello)
	// fragment: customers-in-go.md client.RevokeKey
	return s
}

func (s *saas) wantStatus(want int, method, path, credential string) {
	s.t.Helper()
	request := httptest.NewRequest(method, path, nil)
	request.Header = bearer(credential)
	response, err := s.app.Test(request, -1)
	must(s.t, err)
	if response.StatusCode != want {
		s.t.Fatalf("%s %s: got status %d, want %d", method, path, response.StatusCode, want)
	}
}

func signUp(ctx context.Context, client *customers.Client, project uuid.UUID) (string, error) {
	// fragment: customers-in-go.md client.Add
}

func adopt(ctx context.Context, client *customers.Client, project uuid.UUID) (string, error) {
	// fragment: customers-in-go.md client.AdoptKey
	return secret, err
}

func capKey(ctx context.Context, client *customers.Client, project uuid.UUID, issued *customers.Key) error {
	// fragment: customers-in-go.md client.UpdateKey
	*issued = key
	return err
}

func drawChart(ctx context.Context, client *customers.Client, project uuid.UUID, keyID string, chart io.Writer) error {
	// fragment: customers-in-go.md client.Usage
	return nil
}

type invoices map[string][]customers.BillLine

func (db invoices) SaveInvoices(month string, lines []customers.BillLine, _ []customers.Gap) error {
	db[month] = lines
	return nil
}

func invoice(ctx context.Context, client *customers.Client, db invoices) error {
	// fragment: customers-in-go.md client.Bill
}

func TestCustomers_IssuedAndAdoptedKeysWorkUntilRevoked(t *testing.T) {
	s, project := newSaaS(t), uuid.New()
	issued, err := signUp(t.Context(), s.client, project)
	must(t, err)
	adopted, err := adopt(t.Context(), s.client, project)
	must(t, err)
	s.wantStatus(http.StatusOK, http.MethodGet, "/api", issued)
	s.wantStatus(http.StatusOK, http.MethodGet, "/api", adopted)

	token, err := s.g.Sign(auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)})
	must(t, err)
	keys, err := s.client.Keys(t.Context(), project)
	must(t, err)
	for _, key := range keys {
		s.wantStatus(http.StatusNoContent, http.MethodDelete, "/account/keys/"+key.ID, token)
	}
	s.wantStatus(http.StatusNotFound, http.MethodDelete, "/account/keys/unknown", token)
	s.wantStatus(http.StatusUnauthorized, http.MethodGet, "/api", issued)
	s.wantStatus(http.StatusUnauthorized, http.MethodGet, "/api", adopted)
}

func TestCustomers_BusyPagesDoNotBlockRevocation(t *testing.T) {
	s, project := newSaaS(t), uuid.New()
	_, err := signUp(t.Context(), s.client, project)
	must(t, err)
	token, err := s.g.Sign(auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)})
	must(t, err)
	keys, err := s.client.Keys(t.Context(), project)
	must(t, err)

	for _, page := range []string{"/account/usage", "/account/keys"} {
		for range 150 { // enough to use up the limits of two minutes
			request := httptest.NewRequest(http.MethodGet, page, nil)
			request.Header = bearer(token)
			_, err := s.app.Test(request, -1)
			must(t, err)
		}
	}
	s.wantStatus(http.StatusNoContent, http.MethodDelete, "/account/keys/"+keys[0].ID, token)
}

func TestCustomers_CappedKeyHasAChartAndCannotLiftItsCap(t *testing.T) {
	s, project := newSaaS(t), uuid.New()
	_, err := signUp(t.Context(), s.client, project)
	must(t, err)
	var key customers.Key
	must(t, capKey(t.Context(), s.client, project, &key))

	s.wantStatus(http.StatusOK, http.MethodGet, "/api", key.Secret)
	s.wantStatus(http.StatusForbidden, http.MethodPatch, "/account/keys/"+key.ID, key.Secret)

	var chart strings.Builder
	for began := time.Now(); !strings.Contains(chart.String(), " 1 1\n"); time.Sleep(200 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatalf("after one request: got the chart\n%swant a day with 1 request and 1 credit", &chart)
		}
		chart.Reset()
		must(t, drawChart(t.Context(), s.client, project, key.ID, &chart))
	}
}

func TestCustomers_LastMonthIsInvoiced(t *testing.T) {
	db := invoices{}
	must(t, invoice(t.Context(), newSaaS(t).client, db))

	now := time.Now().UTC()
	want := time.Date(now.Year(), now.Month()-1, 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
	if _, ok := db[want]; !ok {
		t.Errorf("got the invoices %v, want those of %s", db, want)
	}
}

func TestCustomers_BackendUsesHTTP(t *testing.T) {
	secret, manager := rand.Text()+rand.Text(), uuid.New()
	g := gatewaytest.StartWith(t, gateway.Config{Secret: secret, Registry: stores.Registry}, map[string]string{
		"GATEWAY_REGISTRY": "bolt://" + t.TempDir() + "/registry.db", "GATEWAY_REGISTRY_MANAGERS": manager.String(),
	})
	key, err := auth.Mint([]byte(secret), auth.Grant{
		Kind: auth.ServiceRole, Project: manager, KeyID: "backend", Permissions: []string{"registry.manage", "registry.reports"},
	})
	must(t, err)
	t.Setenv("LOCKS_URL", g.URL)
	t.Setenv("LOCKS_KEY", key)

	// fragment: customers-in-go.md customers.New

	must(t, err)
	must(t, invoice(t.Context(), client, invoices{}))
}
