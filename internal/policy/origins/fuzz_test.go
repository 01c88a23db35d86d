package origins

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// FuzzMatch compares Match with a regular expression built from the pattern's text.
func FuzzMatch(f *testing.F) {
	for _, pattern := range []string{"https://app.example.com", "https://*.example.com", "http://localhost:*", "http://[::1]:8080"} {
		for _, origin := range []string{
			"https://app.example.com", "http://app.example.com", "https://app.example.com:8443", "https://app.example.com.evil.example",
			"https://a.b.example.com", "https://example.com", "https://evilexample.com", "https://.example.com", "https://evil.example/.example.com",
			"http://localhost", "http://localhost:65535", "http://localhost:65536", "http://localhost:1@evil.example", "http://[::1]:8080", "null", "",
		} {
			f.Add(pattern, origin)
		}
	}
	wildcards := strings.NewReplacer(`://\*\.`, `://(?:[\w-]+\.)+`, `:\*`, `(?::([1-9]\d{0,4}))?`)

	f.Fuzz(func(t *testing.T, text, origin string) {
		pattern, err := Parse(text)
		if err != nil {
			return
		}

		parts := regexp.MustCompile("^" + wildcards.Replace(regexp.QuoteMeta(text)) + "$").FindStringSubmatch(origin)
		want := parts != nil
		if len(parts) > 1 {
			port, _ := strconv.Atoi(parts[1]) // 0 if the origin has no port
			want = port <= 65535
		}
		if got := Match([]Pattern{pattern}, origin); got != want {
			t.Errorf("matching %q against %q: got %t, want %t", origin, text, got, want)
		}
	})
}
