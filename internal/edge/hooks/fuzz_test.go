package hooks

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"golang.org/x/net/http/httpguts"
)

// FuzzCookies runs a hook that reads, deletes and sets a cookie, then parses the API's cookies with net/http. The client
// must not be able to undo the hook's changes, and its other cookies must arrive verbatim. Each line of the input is one header.
func FuzzCookies(f *testing.F) {
	for _, seed := range []string{
		"session=1", `a=1; session="2"; team=blue`, "a=1\nsession=2; session=3", `session={"a":1}; b=2; session = "\61"`, `team="\141"; team=red`,
		`prefs={"theme":"dark"}; q="a b"; twice=2; dir=c:\d; twice=1; bare; empty=; session=1`, "=session=1;;=", "",
		"team=red; team=blue", "team=green; team=blue", "team; team=red", "team", "Team=blue; team=red", "team[]=blue; a.b=1; a_b=2", "%73ession=1",
	} {
		f.Add(seed)
	}
	set, err := New(Config{MaxRunning: 100, FindCredential: func(c *fiber.Ctx) (string, error) {
		session := strings.Clone(c.Cookies("session"))
		c.Request().Header.DelCookie("session")
		c.Request().Header.SetCookie("team", "red")
		return session, nil
	}})
	if err != nil {
		f.Fatal(err)
	}

	f.Fuzz(func(t *testing.T, values string) {
		sent := strings.Split(values, "\n")
		if !httpguts.ValidHeaderFieldValue(strings.Join(sent, "")) || len(values) > 2000 { // net/http limits the number of cookies
			return
		}
		r := &Request{set: set}
		head := &Head{Method: http.MethodGet, Target: []byte("/"), Headers: []byte("Cookie: " + strings.Join(sent, "\r\nCookie: ") + "\r\n")}
		if err := r.FindCredential(t.Context(), head, false); err != nil {
			t.Fatalf("%q: got %v, want no error", sent, err)
		}

		var forwarded []string
		if !r.Drops([]byte("Cookie"), []byte("cookie")) {
			forwarded = slices.Clone(sent)
		}
		for _, h := range r.RequestHeaders() {
			forwarded = append(forwarded, string(h.Value))
		}

		if all, err := http.ParseCookie(strings.Join(sent, ";")); err == nil {
			all = slices.DeleteFunc(all, func(c *http.Cookie) bool { return c.Name != "session" })
			if got := string(r.CredentialResult().Credential); len(all) > 0 && strings.TrimSpace(got) != strings.TrimSpace(all[0].Value) {
				t.Errorf("%q: the hook read the session %q, want %q", sent, got, all[0].Value)
			}
		}
		if strings.Join(cookieValues(forwarded, "session"), "") != "" { // a bare word has no value, so it may remain
			t.Errorf("%q: the API got %q, want no session", sent, forwarded)
		}
		if got := slices.Compact(cookieValues(forwarded, "team")); !slices.Equal(got, []string{"red"}) {
			t.Errorf("%q: the API got %q, want red as the only team", sent, forwarded)
		}
		if got, want := otherCookies(forwarded), otherCookies(sent); !slices.Equal(got, want) {
			t.Errorf("%q: the API got the other cookies %q, want %q", sent, got, want)
		}
	})
}

// cookieValues returns the values that net/http finds for a name.
func cookieValues(headers []string, name string) (values []string) {
	// net/http drops values with backslashes or tabs, but other servers don't.
	header := strings.NewReplacer(`\`, "/", "\t", " ").Replace(strings.Join(headers, ";"))
	for _, cookie := range (&http.Request{Header: http.Header{"Cookie": {header}}}).CookiesNamed(name) {
		values = append(values, strings.TrimSpace(cookie.Value))
	}
	return values
}

// otherCookies returns the text of each cookie that FuzzCookies's hook doesn't change, under any spelling.
func otherCookies(headers []string) (cookies []string) {
	for cookie := range strings.SplitSeq(strings.Join(headers, ";"), ";") {
		name, _, _ := strings.Cut(cookie, "=")
		if cookie = strings.Trim(cookie, " \t"); cookie != "" && !slices.Contains([]string{"session", "team"}, spellingKey(strings.Trim(name, " \t"))) {
			cookies = append(cookies, cookie)
		}
	}
	return cookies
}
