package policy

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
)

func TestRevokedKeys_CommentHidesNoID(t *testing.T) {
	const project = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	key := "sk-eyJhbGciOiJIUzI1NiJ9." + base64.RawURLEncoding.EncodeToString([]byte(`{"jti":"whole"}`)) + ".c2ln"

	for list, want := range map[string]string{
		"// leaked\n\"a\"":                              "a",
		"// leaked\r\n\"a\"\r\n":                        "a",
		"/* leaked */ \"a\"":                            "a",
		"/**\n * leaked\n **/\n\"a\", \"b\"":            "a b",
		"\"a\", // leaked\n\"b\"":                       "a b",
		"\"a\" /* leaked */, \"b\" // leaked\n":         "a b",
		"\"a\",\n// none since\n":                       "a",
		"\"a\", // leaked, b; 'c' - d\n":                "a b c d",
		"\"a\" /* leaked,\n b,\n c, */":                 "*/ a b c",
		"// leaked: see [INC-7]: it's #1 ✓\n\"a\"":      "a",
		"// one\n// two\n\"a\",# it's \"three\"\n\"b\"": "a b",
		"// replaced by \"b\"\n\"a\"":                   "a",
		"// \"a\",\n\"b\"":                              "b",
		"/* \"a\" */ \"b\"":                             "b",
		"// \"a\", \"b\",\n\"c\"":                       "b c",
		"// \"" + key + "\",\n\"a\"":                    "a whole",
		"// URLs\n\"https://a/*\", \"b*/\", \"c\\\\\"":  `b*/ c\ https://a/*`,
	} {
		policy, err := Parse("policy.json", fmt.Appendf(nil, `{"projects": {"%s": {"revoked_keys": [%s]}}}`, project, list))
		if err != nil {
			t.Errorf("list %q: got error %v, want none", list, err)
			continue
		}
		if got := strings.Join(slices.Compact(policy.Project(uuid.MustParse(project)).RevokedIDs()), " "); got != want {
			t.Errorf("list %q: got the revoked ids %q, want %q", list, got, want)
		}
		if got := strings.Join(policy.Warnings(), "\n"); !strings.Contains(got, "remove the comment") || strings.Contains(got, "eyJ") {
			t.Errorf("list %q: got warnings %q, want advice to remove the comment, and no key", list, got)
		}
	}
}

func TestRevokedKeys_CommentInUnquotedItem(t *testing.T) {
	const project = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	for item, isRevoked := range map[string]bool{"a // leaked": true, "a /* leaked */": true, "/* leaked */ a": true, "// a": false} {
		policy, err := Parse("policy.yaml", fmt.Appendf(nil, "projects:\n  %s:\n    revoked_keys:\n      - %s\n", project, item))
		if err != nil {
			t.Fatalf("item %q: got error %v, want none", item, err)
		}
		if ids := policy.Project(uuid.MustParse(project)).RevokedIDs(); slices.Contains(ids, "a") != isRevoked {
			t.Errorf("item %q: got the revoked ids %q, want 'a' to be revoked: %t", item, ids, isRevoked)
		}
		if got := strings.Join(policy.Warnings(), "\n"); !strings.Contains(got, "remove the comment") {
			t.Errorf("item %q: got warnings %q, want advice to remove the comment", item, got)
		}
	}
}

func TestRevokedKeys_CommentKeepsLineNumbers(t *testing.T) {
	const text = `{"projects": {"6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11": {"revoked_keys": [
		/* one
		two */ "a", // three
		""]}}}`
	if _, err := Parse("policy.json", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), "policy.json:4:") {
		t.Errorf("got error %v, want one about the empty id on line 4", err)
	}
}

func TestJSON_ErrorNamesComment(t *testing.T) {
	for _, text := range []string{
		"\n// exported\n{\n  \"default\": {}\n}",
		"{\n\"default\": {} /* limits */,\n\"plans\": {}}",
		"{\n\"default\": {} // limits\n}",
	} {
		if _, err := Parse("p", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), "p:2: "+commentAdvice) {
			t.Errorf("parsing %q: got error %v, want one about the comment on line 2", text, err)
		}
	}
}
