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
	if got := string(invoicesFor(bill)); !strings.Contains(got, want) {
		t.Errorf("got the invoices %s, want %s", got, want)
	}
}

func TestCustomer_SeesOnlyTheirOwnKeysAndRequests(t *testing.T) {
	s := newSite(t)
	ada, eve := s.signUp("ada@example.com"), s.signUp("eve@example.com")
	key := s.want(http.StatusOK, "sk-", "POST /account/keys", ada, "")
	_, _, id := s.send("GET /api/hello", key.Key, "")

	for range 50 { // the audit history is written in the background
		if status, _, _ := s.send("GET /account/requests/"+id, ada, ""); status == http.StatusOK {
			break
		}
		time.Sleep(200 * time.Millisecond)
	}
	s.want(http.StatusOK, `"credits":10,"path":"/api/hello","status":200`, "GET /account/requests/"+id, ada, "")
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
