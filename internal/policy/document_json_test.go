package policy

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
)

// longField is an ignored JSON field that makes its line longer than maxLine.
var longField = `"x-padding":[` + strings.Repeat("1,", maxLine/2) + "1],"

// inJSONProject returns a JSON policy that has a long first line, and the given fields in the billing project.
func inJSONProject(fields string) string {
	return fmt.Sprintf(`{%s"projects":{"%s":{%s}}}`, longField, billing, fields)
}

func TestJSON_DecodesStrings(t *testing.T) {
	tests := map[string]struct{ written, want string }{
		"surrogate pair":          {`Pizza \ud83c\udf55`, "Pizza 🍕"},
		"pairs in upper case":     {`\uD83C\uDF55\uD83C\uDF55`, "🍕🍕"},
		"unpaired surrogates":     {`\udf55 \ud83c\ud83c\udf55\ud83c\u00e9`, "\ufffd \ufffd🍕\ufffdé"},
		"escaped backslashes":     {`\\ud83c\\\ud83c\udf55\\`, `\ud83c\🍕\`},
		"other escapes":           {`a\/b \u0026 \"c\"`, `a/b & "c"`},
		"raw next-line character": {"a \u0085 b", "a b"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			policy, err := Parse("policy.json", []byte(inJSONProject(`"name":"`+test.written+`"`)))
			if err != nil {
				t.Fatalf("name %s: got error %v, want none", test.written, err)
			}
			if got := policy.Project(billing).Name; got != test.want {
				t.Errorf("name %s: got %q, want %q", test.written, got, test.want)
			}
		})
	}
}

func TestJSON_PreservesLineNumbersAndVersion(t *testing.T) {
	const suspicious = `"name":"${NAME}"`
	tests := map[string]struct {
		text     string
		wantLine int
	}{
		"one line":            {inJSONProject(suspicious), 1},
		"leading blank lines": {"\n\n" + inJSONProject(suspicious), 3},
		"BOM, CRLF and tabs":  {"\ufeff" + inJSONProject("\r\n\t"+suspicious+"\r\n"), 2},
		"UTF-16":              {"\xff\xfe" + strings.Join(strings.Split(inJSONProject(suspicious), ""), "\x00") + "\x00", 1},
		"Unicode line breaks": {"{\"x-note\":\"a\u0085b\u2028c\u2029d\"," + inJSONProject(suspicious)[1:], 1},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			policy, err := Parse("policy.json", []byte(test.text))
			if err != nil {
				t.Fatalf("got error %v, want none", err)
			}

			want := fmt.Sprintf("policy.json:%d: projects.%s.name: %s", test.wantLine, billing, variableAdvice)
			if got := strings.Join(policy.Warnings(), "\n"); got != want {
				t.Errorf("got warnings %q, want %q", got, want)
			}
			if want := fmt.Sprintf("%.6x", sha256.Sum256([]byte(test.text))); policy.version != want {
				t.Errorf("got version %s, want the file's digest, %s", policy.version, want)
			}
		})
	}
}

func TestJSON_Errors(t *testing.T) {
	project := "policy.json:1: projects." + billing.String()
	tests := map[string]struct{ text, wantPrefix, wantText string }{
		"repeated field":  {inJSONProject(`"name":"a","name":"b"`), project + ".name: ", "line 1"},
		"big number":      {inJSONProject(`"max_leases":18446744073709551617`), project + ".max_leases: ", "18446744073709551617"},
		"noncharacters":   {inJSONProject("\"name\":\"\ufffe\uffff\""), project + ".name: ", "U+FFFE"},
		"too many values": {`{"x-a":[` + strings.Repeat("1,", maxValues) + "1]}", "policy.json:1: ", "more than 1048576 values"},
		"deep nesting":    {`{"x-a":` + strings.Repeat("[", maxLine) + strings.Repeat("]", maxLine) + "}", "policy.json:1: ", "max depth"},
		"long key":        {`{"routes":{"` + strings.Repeat("/a", maxLine) + `":{}}}`, "policy.json:1: routes./a/a", "longer than 65536"},
		"long value":      {inJSONProject(`"revoked_keys":["` + strings.Repeat("a", maxLine+1) + `"]`), project + ".revoked_keys: ", "65536"},
		"flow-style YAML": {"{\"routes\": {}, # comment\n plans: [a}\n}", "policy.json:2: ", "invalid YAML"},
		"NaN":             {inJSONProject("\n" + `"name":"é","max_leases":NaN`), "policy.json:2: ", "invalid JSON at column 25"},
		"long, truncated": {"{" + longField + "\n", "policy.json:1: ", "unexpected end of JSON input"},
		"truncated":       {`{"projects":{`, "policy.json:1: ", "unexpected end of JSON input"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := Parse("policy.json", []byte(test.text))
			if err == nil || !strings.HasPrefix(err.Error(), test.wantPrefix) || !strings.Contains(err.Error(), test.wantText) {
				t.Errorf("got error %v, want one that starts with %q and contains %q", err, test.wantPrefix, test.wantText)
			}
		})
	}
}

// Templates often leave a blank first line. If the brace isn't on the marker's line, loading takes three times the memory.
func TestJSON_OpeningBraceFollowsDocumentMarker(t *testing.T) {
	for text, want := range map[string]string{"{}": "--- {}", "\n\t\n {\n}": "--- {\n\t\n \n}", "\n\"{\"": "--- \n\"{\""} {
		if got := string(jsonAsYAML([]byte(text))); got != want {
			t.Errorf("jsonAsYAML(%q) = %q, want %q", text, got, want)
		}
	}
}
