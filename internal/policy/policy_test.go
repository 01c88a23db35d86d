package policy

import (
	"testing"

	"github.com/google/uuid"
)

var (
	billing = uuid.MustParse("6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11")
	other   = uuid.MustParse("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")
)

func parse(t *testing.T, text string) *Policy {
	t.Helper()
	policy, err := Parse("policy.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return policy
}

func TestPolicy_Defaults(t *testing.T) {
	for name, policy := range map[string]*Policy{
		"no policy":                  nil,
		"zero policy":                {},
		"empty mapping":              parse(t, "{}"),
		"sections without value":     parse(t, "default:\nprojects:\n"),
		"project without value":      parse(t, "projects:\n  "+billing.String()+":\n"),
		"revoked_keys without value": parse(t, "projects:\n  "+billing.String()+":\n    revoked_keys:\n"),
		"document markers":           parse(t, "---\n{}\n...\n"),
		"byte order mark":            parse(t, "\ufeffprojects: {}"),
	} {
		t.Run(name, func(t *testing.T) {
			got := policy.Project(billing)
			if got.LocksPerMinute != 600 || got.Suspended || got.Name != "" || got.Revoked("") || got.Revoked("a") {
				t.Errorf("got project %+v, want the defaults", got)
			}
		})
	}
}

func TestProject_RequestsPerMinute(t *testing.T) {
	const defaults = "default: {requests_per_minute: 7, when_store_unavailable: refuse}\n"
	tests := map[string]struct {
		text            string
		limit           int64
		whenUnavailable WhenUnavailable
	}{
		"empty policy":           {"{}", 0, Allow},
		"other field":            {"default: {locks_per_minute: 7}", 0, Allow},
		"default":                {defaults, 7, Refuse},
		"project override":       {defaults + "projects: {" + billing.String() + ": {requests_per_minute: 9, when_store_unavailable: allow}}", 9, Allow},
		"project without limits": {defaults + "projects: {" + billing.String() + ": {name: a}}", 7, Refuse},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := parse(t, test.text).Project(billing)
			if got.RequestsPerMinute != test.limit || got.WhenUnavailable != test.whenUnavailable {
				t.Errorf("got %d requests per minute and when_store_unavailable %s, want %d and %s", got.RequestsPerMinute, got.WhenUnavailable, test.limit, test.whenUnavailable)
			}
		})
	}
}

func TestProject_LocksPerMinute(t *testing.T) {
	tests := map[string]struct {
		text           string
		billing, other int64
	}{
		"default section":        {"default: {locks_per_minute: 7}\nprojects: {" + billing.String() + ": {name: a}}", 7, 7},
		"project override":       {"default: {locks_per_minute: 7}\nprojects: {" + billing.String() + ": {locks_per_minute: 9}}", 9, 7},
		"default after projects": {"projects: {" + billing.String() + ": {}}\ndefault: {locks_per_minute: 7}", 7, 7},
		"no default section":     {"projects: {" + billing.String() + ": {locks_per_minute: 1}}", 1, 600},
		"maximum":                {"projects: {" + billing.String() + ": {locks_per_minute: 1000000000}}", 1_000_000_000, 600},
		"id in upper case":       {"projects: {6F1C1A52-8A53-4C2B-9A0E-0D3D6D0F4A11: {locks_per_minute: 9}}", 9, 600},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			policy := parse(t, test.text)
			if got := policy.Project(billing).LocksPerMinute; got != test.billing {
				t.Errorf("billing project: got %d locks per minute, want %d", got, test.billing)
			}
			if got := policy.Project(other).LocksPerMinute; got != test.other {
				t.Errorf("other project: got %d locks per minute, want %d", got, test.other)
			}
		})
	}
}

func TestProject_Fields(t *testing.T) {
	policy := parse(t, `
projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:
    name: "Ünïcode: yes"
    suspended: true
    revoked_keys: [key_b, key_c, "123", key_a, key_a]
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22:
    suspended: false
`)
	got := policy.Project(billing)
	if got.Name != "Ünïcode: yes" || !got.Suspended {
		t.Errorf("billing project: got %+v, want it suspended and named as in the file", got)
	}
	for keyID, want := range map[string]bool{"key_a": true, "key_b": true, "key_c": true, "123": true, "key_d": false, "KEY_A": false, "": false} {
		if got.Revoked(keyID) != want {
			t.Errorf("Revoked(%q) = %v, want %v", keyID, !want, want)
		}
	}
	if another := policy.Project(other); another.Suspended || another.Revoked("key_a") {
		t.Errorf("other project: got %+v, want no suspension or revoked keys", another)
	}
}

func TestProject_DoesNotAllocate(t *testing.T) {
	for name, policy := range map[string]*Policy{
		"no policy": nil,
		"policy":    parse(t, "projects: {"+billing.String()+": {name: billing, revoked_keys: [a, b]}}"),
	} {
		t.Run(name, func(t *testing.T) {
			revoked := false
			allocations := testing.AllocsPerRun(100, func() { revoked = policy.Project(billing).Revoked("b") || policy.Project(other).Suspended })
			if allocations != 0 {
				t.Errorf("looking up projects: got %v allocations, want 0", allocations)
			}
			if revoked != (policy != nil) {
				t.Errorf("Revoked = %v, want %v", revoked, policy != nil)
			}
		})
	}
}

func TestExamplePolicy(t *testing.T) {
	policy, err := Read("../../configs/policy.example.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if got := policy.Project(billing); got.Name != "billing" || got.LocksPerMinute != 1200 || !got.Revoked("key_2026_01") || got.Suspended {
		t.Errorf("billing project: got %+v, want it active, named billing, with 1200 locks per minute and key_2026_01 revoked", got)
	}
	if got := policy.Project(other); got.LocksPerMinute != 600 || !got.Suspended {
		t.Errorf("other project: got %+v, want it suspended, with 600 locks per minute", got)
	}
}
