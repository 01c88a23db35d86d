package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/gatewaytest"
)

// site is the app under test.
type site struct {
	saas

	t   *testing.T
	app *fiber.App
}

func newSite(t *testing.T) site {
	g := gatewaytest.New(t, gateway.Config{PolicyFile: "policy.yaml", ErrorHandler: renderError})
	s := saas{g.Gateway, database(t.TempDir())}
	return site{s, t, s.newApp()}
}

// send makes a request such as "GET /api/hello".
func (s site) send(line, credential, form string) (status int, body, requestID string) {
	s.t.Helper()
	method, path, _ := strings.Cut(line, " ")
	request := httptest.NewRequestWithContext(s.t.Context(), method, path, strings.NewReader(form))
	request.Header.Set("Content-Type", fiber.MIMEApplicationForm)
	request.Header.Set("Authorization", "Bearer "+credential)

	response, err := s.app.Test(request, -1)
	must(s.t, err)
	text, err := io.ReadAll(response.Body)
	must(s.t, err)
	return response.StatusCode, string(text), response.Header.Get("X-Volcano-Request-Id")
}

// want checks the status and that the body contains text. It returns the fields that later requests need.
func (s site) want(status int, text, line, credential, form string) (fields struct{ Token, ID, Key string }) {
	s.t.Helper()
	got, body, _ := s.send(line, credential, form)
	if got != status || !strings.Contains(body, text) {
		s.t.Fatalf("%s: got %d %s, want %d with %s", line, got, body, status, text)
	}
	_ = json.Unmarshal([]byte(body), &fields) // a list has none
	return fields
}

// useUp repeats a request until it's refused with the given status, and returns the number of requests that were served.
func (s site) useUp(line, credential string, refusal int) (served int) {
	s.t.Helper()
	for ; served < 5000; served++ {
		switch status, body, _ := s.send(line, credential, ""); status {
		case http.StatusOK:
		case refusal:
			return served
		default:
			s.t.Fatalf("%s: got %d %s, want 200 or %d", line, status, body, refusal)
		}
	}
	s.t.Fatalf("%s: got no %d after %d requests", line, refusal, served)
	return 0
}

// await repeats a request until the body contains text. Usage and the audit history are written in the background.
func (s site) await(text, line, credential string) {
	s.t.Helper()
	for range 25 { // stays below the rate limit
		if _, body, _ := s.send(line, credential, ""); strings.Contains(body, text) {
			return
		}
		time.Sleep(time.Second)
	}
	s.want(http.StatusOK, text, line, credential, "")
}

func (s site) signUp(email string) (token string) {
	s.t.Helper()
	return s.want(http.StatusOK, "token", "POST /auth/signup", "", "password=difference&email="+email).Token
}

// onlyProject returns the project of the only customer.
func (s site) onlyProject() (id uuid.UUID) {
	for project, err := range s.g.Customers().Projects(s.t.Context()) {
		must(s.t, err)
		id = project.ID
	}
	return id
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestCustomer_FromSignUpToTheBill(t *testing.T) {
	s := newSite(t)
	token := s.signUp("ada@example.com")
	key := s.want(http.StatusOK, "sk-", "POST /account/keys", token, "label=first")

	served := s.useUp("GET /api/hello", key.Key, http.StatusPaymentRequired)
	s.want(http.StatusOK, `"limit":50,"used":50,"remaining":0`, "GET /account/usage", token, "")
	s.want(http.StatusOK, "pro", "POST /account/upgrade", token, "")

	// The key leaks, and someone uses up the rate limit with it.
	served += s.useUp("GET /api/hello", key.Key, http.StatusTooManyRequests)
	s.want(http.StatusForbidden, "detail", "POST /account/keys", key.Key, "")
	s.useUp("GET /account/usage", token, http.StatusTooManyRequests)
	s.want(http.StatusOK, `"works":true`, "GET /account/keys", token, "")
	s.useUp("GET /account/keys", token, http.StatusTooManyRequests)
	s.want(http.StatusOK, key.ID, "DELETE /account/keys/"+key.ID, token, "")
	s.want(http.StatusUnauthorized, "detail", "GET /api/hello", key.Key, "")

	bill, err := s.g.Customers().BillSoFar(t.Context())
	must(t, err)
	want := fmt.Sprintf(`%s owes 2900 cents for the plan "pro" and used %d credits`, s.onlyProject(), 10*served)
	if got, err := invoicesFor(bill); err != nil || !strings.Contains(string(got), want) {
		t.Errorf("got the invoices %s and the error %v, want %s", got, err, want)
	}
}

func TestCustomer_CapsAKeyAndSeesItsDays(t *testing.T) {
	s := newSite(t)
	token := s.signUp("ada@example.com")
	capped := s.want(http.StatusOK, "sk-", "POST /account/keys", token, "credits=20")
	other := s.want(http.StatusOK, "sk-", "POST /account/keys", token, "")
	change := "PATCH /account/keys/" + capped.ID

	if served := s.useUp("GET /api/hello", capped.Key, http.StatusPaymentRequired); served != 2 {
		t.Errorf("a key with 20 credits got %d responses that cost 10 each, want 2", served)
	}
	s.want(http.StatusOK, "world", "GET /api/hello", other.Key, "")
	s.want(http.StatusForbidden, "detail", change, capped.Key, "credits=unlimited")
	for _, form := range []string{"", "credits=0", "credits=-1", "credits=many"} {
		s.want(http.StatusUnprocessableEntity, "detail", change, token, form)
	}
	s.want(http.StatusOK, `"credits_per_month":30`, change, token, "credits=30")
	s.want(http.StatusOK, "world", "GET /api/hello", capped.Key, "")

	s.await(`"requests":3,"failed":0,"limited":1,"credits":30}`, "GET /account/usage/days?key="+capped.ID, token)
	s.await(`"requests":4,"failed":0,"limited":0,"credits":40}`, "GET /account/usage/days", token)
	s.await(`"credits_used":30`, "GET /account/keys", token)
	s.want(http.StatusOK, `"limits":null`, change, token, "credits=unlimited")
}

func TestCustomer_HasOneAccountForAllSpellingsOfTheAddress(t *testing.T) {
	s := newSite(t)
	key := s.want(http.StatusOK, "sk-", "POST /account/keys", s.signUp("Ada@example.com"), "")
	s.want(http.StatusOK, key.ID, "GET /account/keys", s.signUp("ada@EXAMPLE.com+"), "")
}

func TestCustomer_KeepsThePlanAfterLoggingInAgain(t *testing.T) {
	s := newSite(t)
	s.want(http.StatusOK, "pro", "POST /account/upgrade", s.signUp("ada@example.com"), "")

	token := s.want(http.StatusOK, "token", "POST /auth/login", "", "password=difference&email=ada@example.com").Token
	s.want(http.StatusOK, `"plan":"pro"`, "GET /account/usage", token, "")
}

func TestApp_SurvivesAPanic(t *testing.T) {
	s := newSite(t)
	s.app.Get("/auth/broken", func(*fiber.Ctx) error { panic("a bug") })
	s.want(http.StatusServiceUnavailable, "detail", "GET /auth/broken", "", "")
}

func TestCustomer_SeesOnlyTheirOwnKeysAndRequests(t *testing.T) {
	s := newSite(t)
	ada, eve := s.signUp("ada@example.com"), s.signUp("eve@example.com")
	key := s.want(http.StatusOK, "sk-", "POST /account/keys", ada, "")
	_, _, id := s.send("GET /api/hello", key.Key, "")

	s.await(`"credits":10,"path":"/api/hello","status":200`, "GET /account/requests/"+id, ada)
	s.want(http.StatusNotFound, "", "PATCH /account/keys/"+key.ID, eve, "credits=1")
	s.want(http.StatusNotFound, "", "GET /account/usage/days?key="+key.ID, eve, "")
	s.want(http.StatusNotFound, "", "GET /account/requests/"+id, eve, "")
	s.want(http.StatusNotFound, "", "DELETE /account/keys/"+key.ID, eve, "")
	s.want(http.StatusUnauthorized, "", "POST /auth/signup", "", "email=ada@example.com&password=takeover")
}

func TestCustomer_StaysRemovedAfterSigningUpAgain(t *testing.T) {
	s := newSite(t)
	s.signUp("ada@example.com")
	_, err := s.g.Customers().Remove(t.Context(), s.onlyProject())
	must(t, err)

	s.want(http.StatusForbidden, "removed", "POST /account/keys", s.signUp("ada@example.com"), "")
}

func TestInvoices_ChargeTheDearestPlanOfTheMonth(t *testing.T) {
	for _, c := range []struct {
		name  string
		plans []string
		want  string // in the invoice or the error
	}{
		{name: "free", plans: []string{"free"}, want: `owes 0 cents for the plan "free"`},
		{name: "canceled", plans: []string{"pro", "free"}, want: `owes 2900 cents for the plan "pro"`},
		{name: "unknown plan", plans: []string{"team", "pro"}, want: `"team", which has no price`},
		{name: "no plan", want: "had no plan"},
	} {
		t.Run(c.name, func(t *testing.T) {
			line := customers.BillLine{Project: uuid.New(), Credits: 10}
			for _, plan := range c.plans {
				line.Plan, line.Plans = plan, append(line.Plans, customers.PlanStart{Plan: plan})
			}

			text, err := invoicesFor(customers.Bill{Lines: []customers.BillLine{line}})
			if got := fmt.Sprint(string(text), err); !strings.Contains(got, c.want) {
				t.Errorf("invoicing the plans %q: got %s, want %s", c.plans, got, c.want)
			}
		})
	}
}

func TestInvoices_AreWrittenOnce(t *testing.T) {
	s := newSite(t)
	for range 2 {
		must(t, s.invoiceLastMonth(t.Context(), nil))
	}

	now := time.Now().UTC()
	if file := now.AddDate(0, 0, -now.Day()).Format("invoices-2006-01"); !s.db.has(file) {
		t.Errorf("after the job: got no file %s, want last month's invoices", file)
	}
}
