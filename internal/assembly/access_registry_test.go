package assembly_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

const manage = "registry.manage"

// issued is the response to a call that issues a key.
type issued struct {
	ID  string `json:"key_id"`
	Key string `json:"key"`
}

// call sends a request with the named credential from the tables. It doesn't normalize the path.
func (d *accessFixture) call(t *testing.T, credential, method, path, body string) (status int, text string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, d.proxy+path, strings.NewReader(body))
	must(t, err)
	if credential != "none" {
		request.Header.Set("Authorization", "Bearer "+d.credentials[credential])
	}

	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close() //nolint:errcheck // only read
	read, err := io.ReadAll(response.Body)
	must(t, err)
	return response.StatusCode, string(read)
}

// manage makes a registry call as the manager and requires it to succeed. It returns the key in the response, if any.
func (d *accessFixture) manage(t *testing.T, method, path, body string) (key issued) {
	t.Helper()
	status, text := d.call(t, "manager", method, path, body)
	if status != http.StatusOK && status != http.StatusCreated {
		t.Fatalf("%s %s: got %d %s, want 200 or 201", method, path, status, text)
	}
	must(t, json.Unmarshal([]byte(text), &key))
	return key
}

func projectPath(project uuid.UUID) string { return "/registry/projects/" + project.String() }

// adoption returns the body of a call that adopts a key.
func adoption(key, fields string) string {
	return fmt.Sprintf(`{"sha256": "%x", %s}`, issuedkey.HashOf([]byte(key)), fields)
}

// register adds a customer with issued and adopted keys. It also adds a second project and then removes it.
func (d *accessFixture) register(t *testing.T) (customer, removed uuid.UUID) {
	customer = uuid.New()
	keys := projectPath(customer) + "/keys"
	d.manage(t, "PUT", projectPath(customer), "{}")
	d.credentials["issued"] = d.manage(t, "POST", keys, `{"permissions": ["locks.manage"]}`).Key
	d.credentials["issued*"] = d.manage(t, "POST", keys, `{"permissions": ["*"]}`).Key
	d.credentials["issuedManager"] = d.manage(t, "POST", keys, `{"permissions": ["`+manage+`"]}`).Key
	d.credentials["issuedAnon"] = d.manage(t, "POST", keys, `{"role": "anon"}`).Key
	d.credentials["notIssued"] = issuedkey.New(issuedkey.ServicePrefix)

	ended := d.manage(t, "POST", keys, `{"permissions": ["*"]}`)
	d.manage(t, "DELETE", keys+"/"+ended.ID, "")
	d.credentials["issuedEnded"] = ended.Key

	// A key of 64 hex digits looks like a platform token.
	d.credentials["adopted"] = "a-key-that-the-customer-had"
	d.credentials["adoptedHex"] = strings.Repeat("1a", 32)
	d.credentials["adoptedEnd"] = strings.Repeat("2b", 32)
	d.manage(t, "POST", keys, adoption(d.credentials["adopted"], `"permissions": ["locks.manage", "`+manage+`"]`))
	d.manage(t, "POST", keys, adoption(d.credentials["adoptedHex"], `"role": "anon"`))
	ended = d.manage(t, "POST", keys, adoption(d.credentials["adoptedEnd"], `"permissions": ["*"]`))
	d.manage(t, "DELETE", keys+"/"+ended.ID, "")

	removed = uuid.New()
	d.manage(t, "PUT", projectPath(removed), "{}")
	d.manage(t, "DELETE", projectPath(removed), "")
	return customer, removed
}

func TestAccess_OnlyManagerCanCallRegistry(t *testing.T) {
	t.Parallel()
	d := newAccessFixture(t)
	project := projectPath(uuid.New())
	d.manage(t, "PUT", project, "{}")
	key := project + "/keys/" + d.manage(t, "POST", project+"/keys", "{}").ID

	calls := []struct{ name, method, path, body string }{
		{"list", "GET", "/registry/projects", ""},
		{"changes", "GET", "/registry/changes", ""},
		{"accept", "POST", "/registry/accept", ""},
		{"create", "PUT", projectPath(uuid.New()), "{}"},
		{"show", "GET", project, ""},
		{"change", "PATCH", project, `{"name": "acme"}`},
		{"issue", "POST", project + "/keys", "{}"},
		{"keys", "GET", project + "/keys", ""},
		{"expire", "PATCH", key, `{"expires_at": "2100-01-01T00:00:00Z"}`},
		{"revoke", "DELETE", key, ""},
		{"remove", "DELETE", project, ""},
	}
	table := parseTable(registryCalls)
	tryAll := func(credential string) {
		for _, c := range calls {
			want, ok := table[credential+" "+c.name]
			if !ok {
				want = "403"
			}
			if status, text := d.call(t, credential, c.method, c.path, c.body); strconv.Itoa(status) != want {
				t.Errorf("%s calls %s: got %d %s, want %s", credential, c.name, status, text, want)
			}
		}
	}

	_, before := d.call(t, "manager", "GET", "/registry/changes", "")
	d.credentials["none"] = ""
	for credential := range d.credentials {
		if credential == "manager" {
			continue
		}
		tryAll(credential)

		// Any other spelling of the path must be refused or forwarded to the API.
		for _, prefix := range []string{"//registry", "/Registry", "/%72egistry", "/off/../registry", "/off/%2e%2e/registry", "/locks/../registry", "/registry/."} {
			path := strings.Replace(project, "/registry", prefix, 1) + "/keys"
			if status, text := d.call(t, credential, "POST", path, "{}"); status < http.StatusBadRequest && text != "content" {
				t.Errorf("%s sends POST %s: got %d %s, want a refusal or the API's response", credential, path, status, text)
			}
		}
	}
	if _, after := d.call(t, "manager", "GET", "/registry/changes", ""); after != before {
		t.Errorf("refused calls altered the list of changes; before:\n%s\nafter:\n%s", before, after)
	}

	tryAll("manager")
}
