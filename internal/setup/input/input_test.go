package input

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestText_ReadsEveryTextEncoding(t *testing.T) {
	const text = "# Müller 🔒\nname: a\n"
	forms := testkit.SavedForms(text)
	forms["two joined files"] = "\ufeff# Müller 🔒\r\n\ufeffname: a\r\n"
	forms["converted to CRLF twice"] = strings.ReplaceAll(text, "\n", "\r\r\n")
	for name, saved := range forms {
		if got := Text([]byte(saved)); string(got) != text {
			t.Errorf("file saved as %s: got %q, want %q", name, got, text)
		}
	}
}

func TestCheckText(t *testing.T) {
	for text, want := range map[string]string{
		"a\n\tü\ufffd\n":    "0 <nil>",
		"a\nM\xfcller":      "2 byte 0xFC is not UTF-8",
		"a\nb\nc\x00\n\x00": "3 byte 0x00 is not UTF-8",
		"\x1b[0m":           "1 control character U+001B",
	} {
		if got := fmt.Sprint(CheckText([]byte(text))); !strings.HasPrefix(got, want) {
			t.Errorf("CheckText(%q) = %s, want %s", text, got, want)
		}
	}
}

func TestClean(t *testing.T) {
	for want, values := range map[string][]string{
		"stdout": {
			"stdout", " stdout\t", "stdout\r", "stdout\n", `"stdout"`, "'stdout' ", "“stdout”", "\ufeffstdout\u00a0\u200b",
			"stdout # or a file", "stdout\t#file\r", `"stdout" # or "stderr"`,
		},
		"":      {"", " ", `""`, " #unset", "# unset"},
		"a # b": {`"a # b"`},
		"#a#b":  {"#a#b"},
		`"a'`:   {`"a'`},
	} {
		for _, value := range values {
			if got := Clean(value); got != want {
				t.Errorf("Clean(%q) = %q, want %q", value, got, want)
			}
		}
	}
}

func TestCheckLiteral(t *testing.T) {
	for want, values := range map[string][]string{
		"variable": {"$HOME/a", "bolt://${data}/a", "$(cat secret)", "`pwd`", `%APPDATA%\a`, "redis://:$PASSWORD@a"},
		"~":        {"~/a", "bolt://~/a"},
		"quote":    {`"stdout`, `bolt://"a".db`},
		"<nil>":    {"", "redis://:pa$$WORD%C3%BC%AA%BB@a", `C:\PROGRA~1\a`, "/home/o'brien/a"},
	} {
		for _, value := range values {
			if got := fmt.Sprint(CheckLiteral(value)); !strings.Contains(got, want) {
				t.Errorf("CheckLiteral(%q) = %s, want %s", value, got, want)
			}
		}
	}
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0": 0, `"30s"`: 30 * time.Second, "90d": 2160 * time.Hour, "1d12h": 36 * time.Hour, "-1.5d": -36 * time.Hour, "0.1d": 144 * time.Minute,
	} {
		if got, err := ParseDuration(text); got != want || err != nil {
			t.Errorf("ParseDuration(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "d", "90 d", "90days", "1,5d", "1.2.3d", "1..5d", "2w", "106752d", strings.Repeat("9", 400) + "d"} {
		if got, err := ParseDuration(text); !strings.HasPrefix(fmt.Sprint(err), "use the units") {
			t.Errorf("ParseDuration(%q) = %v, %v; want an error that lists the units", text, got, err)
		}
	}
	if _, err := ParseDuration("30"); !strings.HasPrefix(fmt.Sprint(err), "add a unit") {
		t.Errorf("ParseDuration without a unit: got error %v, want advice to add one", err)
	}
}

func TestClosest(t *testing.T) {
	for typed, want := range map[string]string{"lock.manage": "locks.manage", "PLAN": "plan", "plasn": "plan", "users.manage": "", "p": ""} {
		if got := Closest(typed, "locks.manage", "plan", "plans"); got != want {
			t.Errorf("Closest(%q) = %q, want %q", typed, got, want)
		}
	}
}
