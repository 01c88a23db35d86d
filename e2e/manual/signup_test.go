package manual

import (
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// shopper is a browser that visits the example shop.
type shopper struct {
	t    *testing.T
	shop string
	http *http.Client
}

// startShop runs the example, and returns its URL.
func startShop(t *testing.T, program string, manager *harness.Client) string {
	t.Helper()
	shop := fixture.StartExample(t, manager, "", "ADDR=127.0.0.1:0 exec "+program)
	t.Cleanup(func() { testkit.AwaitExit(t, shop.Cmd) }) // the end of the test kills it
	shop.UntilPrinted("open http://", 1)
	return regexp.MustCompile(`http://\S+`).FindString(shop.Out.String())
}

func newShopper(t *testing.T, shop string) shopper {
	jar, _ := cookiejar.New(nil) // never fails
	return shopper{t, shop, &http.Client{Jar: jar, Timeout: harness.MaxWait}}
}

// open gets the shop's home page, or posts a form to any other path. It returns the final page, after redirects.
func (s shopper) open(path string, form url.Values) string {
	s.t.Helper()
	method := http.MethodPost
	if path == "/" {
		method = http.MethodGet
	}
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.shop+path, strings.NewReader(form.Encode()))
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	got, err := s.http.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer got.Body.Close()          //nolint:errcheck // read to its end
	page, _ := io.ReadAll(got.Body) // the callers check it
	return string(page)
}

// see calls open and checks that the page contains want.
func (s shopper) see(path string, form url.Values, want string) string {
	s.t.Helper()
	page := s.open(path, form)
	if !strings.Contains(page, want) {
		s.t.Fatalf("%s with %v shows:\n%s\nwant %q", path, form, page, want)
	}
	return page
}

func TestExamples_Signup(t *testing.T) {
	t.Parallel()
	program, issuedKey := fixture.BuildExample(t, "signup"), regexp.MustCompile(`sk-lockgw_\w+`)
	g, manager := fixture.StartShopGateway(t, nil)
	shop := startShop(t, program, manager)
	wantOrders := func(key string, status int) {
		t.Helper()
		if got := g.ClientWith(t, key).Do(harness.Get("/orders")); got.Status != status {
			t.Errorf("the customer's request got %v, want %d", got, status)
		}
	}

	const name = `<script>"Acme" & Co`
	acme, signUp := newShopper(t, shop), url.Values{"name": {name}, "plan": {"pro"}}
	acme.see("/signup", signUp, "needs cookies")
	acme.see("/", nil, "Sign up")
	key := issuedKey.FindString(acme.see("/signup", signUp, "Copy it now"))
	wantOrders(key, http.StatusOK)
	testkit.Eventually(t, "the account shows the request", func() bool {
		return strings.Contains(acme.open("/", nil), "Credits this month: 2 of 1000.")
	})
	g.ClientWith(t, key).Do(harness.Get("/export")).Want(http.StatusForbidden, "not_in_plan")

	// Repeating the sign-up doesn't show a key, revoke the first one or undo a plan change.
	acme.see("/plan", url.Values{"plan": {"staff"}}, "offer this plan")
	acme.see("/plan", url.Values{"plan": {"pro"}}, "2 of 1000000.")
	if got := g.ClientWith(t, key).Do(harness.Get("/export")); got.Status != http.StatusOK {
		t.Errorf("after the upgrade, /export got %v, want 200", got)
	}
	if page := acme.see("/signup", signUp, "Your plan is pro"); issuedKey.MatchString(page) || !strings.Contains(page, html.EscapeString(name)) {
		t.Errorf("a repeated sign-up shows a key, or lacks the escaped name:\n%s", page)
	}
	wantOrders(key, http.StatusOK)

	// Another customer can't take over the first one's name or project, even if it knows the project id.
	id := regexp.MustCompile(`"project_id":"(.{36})"`).FindStringSubmatch(manager.Do(harness.Get("/registry/projects")).Body)[1]
	other := newShopper(t, shop)
	address, _ := url.Parse(shop)
	other.http.Jar.SetCookies(address, []*http.Cookie{{Name: "session", Value: id}}) //nolint:gosec // a browser's cookie
	other.see("/signup", url.Values{"name": {strings.ToUpper(name)}}, "This name is taken")
	other.see("/signup", url.Values{"name": {"two\nlines"}}, "choose another name")
	other.see("/key", url.Values{"project_id": {id}}, "try again")
	other.see("/signup", url.Values{"name": {"Other"}, "project_id": {id}}, "Copy it now")
	other.see("/plan", url.Values{"plan": {"free"}, "project_id": {id}}, "Credits this month: 0 of 1000.")
	acme.see("/", nil, "Your plan is pro")
	wantOrders(key, http.StatusOK)

	wantOrders(issuedKey.FindString(acme.see("/key", nil, "Copy it now")), http.StatusOK)
	wantOrders(key, http.StatusUnauthorized)

	testkit.Eventually(t, "gateway audit shows the revocation", func() bool {
		printed := harness.Call(t, nil, "", "audit", "--admin", g.AdminURL, "--path", "/registry/projects/"+id).Stdout
		return regexp.MustCompile(`registry +DELETE /registry/projects/\S+/keys/key_\w+ +signup-1 at \S+ +\S+ m?s +200 +OK`).MatchString(printed)
	})

	// A removed customer can't get back in.
	manager.Do(harness.Request{Method: http.MethodDelete, Path: "/registry/projects/" + id}).Want(http.StatusOK, "")
	acme.see("/signup", signUp, "This account was closed")
	acme.see("/", nil, "This account was closed")
	acme.see("/key", nil, "try again")
	manager.Do(harness.Get("/registry/projects/"+id)).Want(http.StatusNotFound, "not_found")

	// Without a registry, the gateway forwards the shop's registry calls to the API.
	forwarding := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "{}")})
	newShopper(t, startShop(t, program, forwarding.Client(t, uuid.New()))).see("/", nil, "try again")
}
