package assembly_test

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/setup/input"
)

// keyLimits matches the limits that a key can have.
var keyLimits = strings.Join(limitdef.KeyFields[:], "|")

var (
	projectFields = regexp.MustCompile(`^(name|plan|suspended|burst|[a-z]+(_[a-z0-9]+)+)$`) // the last form covers the other limits
	keyFields     = regexp.MustCompile(`^(label|role|permissions|expires_at|sha256|` + keyLimits + `)$`)
	updateFields  = regexp.MustCompile(`^(label|permissions|expires_at|` + keyLimits + `)$`)
)

// registryBodyCases are the calls that take a body. The path is relative to a project, and KEY stands for its key's id.
var registryBodyCases = []struct {
	method, path, example string
	fields                *regexp.Regexp
}{
	{method: "PUT", example: `{"name": "acme", "plan": "free", "requests_per_month": 2, "billing_day": 17}`, fields: projectFields},
	{method: "PATCH", example: `{"suspended": "fully", "plan": null, "requests_per_minute": "unlimited"}`, fields: projectFields},
	{method: "POST", path: "/keys", example: `{"label": "ci", "permissions": ["orders"], "expires_at": "2099-01-01T00:00:00Z"}`, fields: keyFields},
	{method: "POST", path: "/keys", example: `{"sha256": "HASH", "role": "anon"}`, fields: keyFields},
	{method: "POST", path: "/keys", example: `{"credits_per_month": 500, "requests_per_minute": "unlimited"}`, fields: keyFields},
	{method: "PATCH", path: "/keys/KEY", example: `{"expires_at": "2099-01-01T00:00:00+01:00"}`, fields: updateFields},
	{method: "PATCH", path: "/keys/KEY", example: `{"label": "ci", "permissions": ["orders"]}`, fields: updateFields},
	{method: "PATCH", path: "/keys/KEY", example: `{"requests_per_day": 5, "credits_per_month": null}`, fields: updateFields},
}

// FuzzRegistryBodies checks that a malformed body gets a 4xx, that a refused call changes nothing, and that the project
// stays readable and removable after an accepted one. HASH in a body stands for a hash that the registry doesn't know.
func FuzzRegistryBodies(f *testing.F) {
	for i, c := range registryBodyCases {
		for _, body := range []string{
			c.example, c.example + "{}", c.example[:20], strings.ToUpper(c.example), "\ufeff" + c.example, "", "null", `{"unknown": 1}`,
			"{\"label\": \"\xff\"}", `{"name": "a", "requests_per_day": -1e99}`, `{"expires_at": "9999-12-31T23:59:59-23:00"}`,
		} {
			f.Add(uint8(i), body)
		}
	}

	manager := uuid.New()
	client := startFuzzGateway(f, map[string]string{
		"GATEWAY_POLICY_FILE": writePolicy(f, "plans: {free: {requests_per_minute: 50}}"),
		"GATEWAY_REGISTRY":    "bolt://" + filepath.Join(f.TempDir(), "registry.db"), "GATEWAY_REGISTRY_MANAGERS": manager.String(),
	}).withKey(f, manager, manage)

	f.Fuzz(func(t *testing.T, index uint8, template string) {
		c := registryBodyCases[int(index)%len(registryBodyCases)]
		id := uuid.New()
		project := projectPath(id)
		body := strings.ReplaceAll(template, "HASH", strings.ReplaceAll(id.String()+id.String(), "-", ""))
		if len(body) > maxFuzzInput {
			return
		}

		var key issued
		if c.method != "PUT" {
			client.succeed(t, "PUT "+project, "", "")
			must(t, json.Unmarshal([]byte(client.succeed(t, "POST "+project+"/keys", "", "").body), &key))
		}
		state := func() string {
			return client.succeed(t, "GET /registry/projects", "", "").body + client.send(t, "GET "+project+"/keys HTTP/1.1", "", "").body
		}

		request := c.method + " " + project + strings.ReplaceAll(c.path, "KEY", key.ID)
		before := state()
		got := client.send(t, request+" HTTP/1.1", "", body)
		after := state()

		isAccepted := got.status/100 == 2
		switch {
		case template == c.example && (!isAccepted || after == before):
			t.Errorf("%s with %q: got %s and state %s, want a 2xx and a change", request, body, got, after)
		case !got.isRefusal() && (!isAccepted || !isObjectOf(c.fields, body)):
			t.Errorf("%s with %q: got %s, want a 4xx, or a 2xx for one object whose fields match %s", request, body, got, c.fields)
		case got.isRefusal() && after != before:
			t.Errorf("%s with %q: got %s and state %s, want it unchanged: %s", request, body, got, after, before)
		}

		if c.method != "PUT" || isAccepted {
			client.succeed(t, "GET "+project+"/keys", "", "")
			client.succeed(t, "DELETE "+project, "", "") // also frees the name for later inputs
		}
	})
}

// isObjectOf reports whether a body is empty, or one JSON object whose field names all match.
func isObjectOf(fields *regexp.Regexp, body string) bool {
	text := bytes.TrimSpace(input.Text([]byte(body)))
	if len(text) == 0 {
		return true
	}

	var object map[string]json.RawMessage
	if !utf8.Valid(text) || json.Unmarshal(text, &object) != nil || object == nil {
		return false
	}
	for name := range object {
		if !fields.MatchString(name) {
			return false
		}
	}
	return true
}
