package console

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/records/keys"
)

// submit posts a search and returns the URL that it leads to first.
func (f *fixture) submit(text string) string {
	return f.do(http.MethodPost, "/", "q="+url.QueryEscape(text)).Header().Get("Location")
}

func TestSearch_FindsLocksInAnyCase(t *testing.T) {
	f := newFixture(t)
	f.acquire("invoice-sync", "cron-1")
	f.acquire("INVOICE-Sync", "cron-2")
	f.acquire("Nightly-Report", "cron-3")

	f.want("/?q=Invoice-Sync", http.StatusOK, "ignoring case", "cron-1", "cron-2")
	f.wantOrder("/?q=nightly", "ignoring case", "cron-3", "!cron-1")
	f.want("/?q=invoice", http.StatusOK, "ignoring case", "cron-1", "cron-2")
	f.want("/?q=invoice-sync", http.StatusOK, "ignoring case", "cron-1", "cron-2")
	f.wantOrder("/?q=Nightly", "cron-3", "!ignoring case")
}

func TestSearch_OpensAnExactMatchDespiteLocksInAnotherCase(t *testing.T) {
	f := newFixture(t)
	f.acquire("report-cache", "cron-1")
	f.jobs = jobRows{{Project: f.project, Name: "Report"}}

	if got, want := f.do(http.MethodGet, "/?q=Report", "").Header().Get("Location"), display.JobPath(f.project, "Report"); got != want {
		t.Errorf("searching for Report leads to %q, want %q", got, want)
	}
}

func TestSearch_FindsALowercaseLockOnAnotherPage(t *testing.T) {
	f := newFixture(t)
	for i := range byte(maxProjects + 1) {
		f.project = uuid.UUID{i + 1, 6: 0x40, 8: 0x80}
		f.acquire(fmt.Sprint("job-", i), "worker")
	}
	f.wantOrder("/?q=JOB-20", "ignoring case", ">job-20<")
}

func TestSearch_IdentifiesSignedKeys(t *testing.T) {
	const key = "sk-eyJhbGciOiJIUzI1NiJ9.eyJhIjoxfQ.c2ln"
	f := newFixture(t)
	f.keys.Rows = []keys.Row{{Project: keys.Project{ProjectID: shop}, KeyID: "cron&co"}}
	used := auth.Principal{Project: shop, KeyID: "cron&co"}

	for _, c := range []struct {
		name  string
		owner auth.Principal
		err   error
		want  string
	}{
		{name: "a key in use", owner: used, want: "/?q=cron%26co"},
		{name: "an expired key", err: &auth.Refusal{Expired: &used}, want: "/?q=cron%26co"},
		{name: "another project's key with that id", owner: auth.Principal{Project: blog, KeyID: used.KeyID}, want: "/projects/" + blog.String()},
		{name: "a key without an id", owner: auth.Principal{Project: shop}, want: "/projects/" + shop.String()},
		{name: "a forged key", err: &auth.Refusal{ClaimedProject: shop}, want: "/?q=" + url.QueryEscape(mask.Name(key))},
	} {
		f.console.Verify = func(string) (auth.Principal, error) { return c.owner, c.err }
		if got := f.submit(key); got != c.want {
			t.Errorf("searching for %s leads to %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSearch_IdentifiesAKeyInAHeader(t *testing.T) {
	const key = "sk-eyJhbGciOiJIUzI1NiJ9.eyJhIjoxfQ.c2ln"
	f := newFixture(t)
	f.console.Verify = func(text string) (auth.Principal, error) {
		if text != key {
			return auth.Principal{}, &auth.Refusal{Reason: "invalid"}
		}
		return auth.Principal{Project: shop}, nil
	}

	for _, label := range []string{"Bearer ", " bearer  ", "Authorization: Bearer ", "X-Api-Key: "} {
		if got, want := f.submit(label+key), projectPath(shop); got != want {
			t.Errorf("searching for %q leads to %q, want %q", label+key, got, want)
		}

		const secret = "0123456789abcdef0123"
		if got := f.submit(label + secret); strings.Contains(got, secret) {
			t.Errorf("searching for %q leads to %q, want a URL without the unknown secret", label+secret, got)
		}
	}
}

func TestSearch_OpensTheLockInAURL(t *testing.T) {
	f := newTrafficFixture(t)
	id := uuid.NewString()
	for _, name := range []string{"report:acme", "10.0.0.1", id} {
		f.acquire(name, "cron-1")
	}

	for text, name := range map[string]string{
		"https://api.example/locks/report:acme":                "report:acme",
		"POST http://localhost:8080/locks/report%3Aacme/lease": "report:acme",
		"DELETE /locks/report:acme/job":                        "report:acme",
		"/locks/10.0.0.1/lease?wait=5":                         "10.0.0.1",
		"https://api.example/locks/" + id:                      id,
	} {
		if got, want := f.do(http.MethodGet, f.submit(text), "").Header().Get("Location"), lockPath(f.project, name); got != want {
			t.Errorf("searching for %q leads to %q, want %q", text, got, want)
		}
	}

	f.want(f.submit("https://api.example/locks"), http.StatusOK, "report:acme", "10.0.0.1")
	f.want(f.submit("https://api.example/locks/free/lease"), http.StatusOK, lockPath(f.project, "free"))
}

func TestSearch_OpensThePathOfAURL(t *testing.T) {
	f := newTrafficFixture(t)
	e := forwarded(shop, "GET /a", 5)
	f.send(1, e)

	for text, want := range map[string]string{
		"https://api.example/orders/7":                                 "/traffic?path=%2Forders%2F7",
		"GET http://localhost:8080/orders?page=2#top":                  "/traffic?path=%2Forders",
		"https://api.example/orders?api_key=0123456789abcdef0123":      "/traffic?path=%2Forders",
		"https://api.example/x;token=" + uuid.NewString() + "?a=1&b=2": "/traffic?path=%2Fx",
		"https://api.example":                                          "/traffic?path=%2F",
		"https://logs.example/search?request_id=" + e.RequestID:        "/requests/" + e.RequestID,
	} {
		if got := f.do(http.MethodGet, f.submit(text), "").Header().Get("Location"); got != want {
			t.Errorf("searching for %q leads to %q, want %q", text, got, want)
		}
	}
}

func TestSearch_SaysWhatCanBeSearchedFor(t *testing.T) {
	f := newFixture(t)
	f.wantOrder("/?q=nothing", "No match found", "You can search for", "a path or its URL")

	f.console.AuditForwarded = func() string { return "" }
	f.wantOrder("/?q=nothing", "You can search for", "!a path or its URL")
}

func TestSearch_NamesAFloodThatMayHaveHiddenTheRequest(t *testing.T) {
	f := newFixture(t)
	const summary = "950 more requests with status 401 in the last 10 s"
	f.log(audit.Event{Time: time.Now(), Operation: audit.Forward, Status: 401, Summary: summary, Requests: 950})

	for _, page := range []string{"/requests/", "/requests?id=", "/?from=0&q="} {
		f.wantOrder(page+uuid.NewString(), "Most likely cause", summary, "Other possible causes")
	}
}
