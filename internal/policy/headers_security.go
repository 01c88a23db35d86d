package policy

import (
	"regexp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// securityHeaders lists, by lowercase name, the headers that give no protection if their value is even slightly wrong.
var securityHeaders = map[string]struct {
	isAccepted func(lowerCaseValue string) bool
	cleanForm  string
}{
	"strict-transport-security": {isTransportSecurity, "max-age=31536000, or another number of seconds, with a semicolon before each additional directive"},
	"x-content-type-options":    {isNoSniff, "nosniff, and nothing else"},
	"x-frame-options":           {isFrameOptions, "DENY or SAMEORIGIN, and nothing else"},
}

// directiveHeader matches the lowercase names of other protective headers whose values are ASCII keywords, not prose.
var directiveHeader = regexp.MustCompile(`^(cache-control|clear-site-data|(content-security|cross-origin-\w+|permissions|referrer)-policy(-report-only)?)$`)

// warnIfBrowsersIgnore warns about a security header that has no effect.
func (p *parser) warnIfBrowsersIgnore(line int, h fixedHeader) {
	name := strings.ToLower(h.name)
	if known, ok := securityHeaders[name]; ok && !known.isAccepted(strings.ToLower(h.value)) {
		p.warnf(line, "browsers ignore this value, so it protects nothing; write %s", known.cleanForm)
	}

	if typographic := spelling.Typographic(h.value); typographic != "" && directiveHeader.MatchString(name) {
		p.warnf(line, "has %s, so browsers may ignore all or part of this value; retype it in ASCII", typographic)
	}
}

// isNoSniff validates X-Content-Type-Options. Per the Fetch standard, only the first list item matters.
func isNoSniff(value string) bool {
	first, _, _ := strings.Cut(value, ",")
	return strings.TrimSpace(first) == "nosniff"
}

// isFrameOptions validates X-Frame-Options per the HTML standard. A list needs only one recognized item. If the other
// items conflict with it, browsers refuse to frame the page, so the page is still protected.
func isFrameOptions(value string) bool {
	return slices.ContainsFunc(strings.Split(value, ","), func(item string) bool {
		return slices.Contains([]string{"deny", "sameorigin", "allowall"}, strings.TrimSpace(item))
	})
}

const httpToken = "[-!#$%&'*+.^_`|~0-9a-z]+" //nolint:gosec // the grammar's term, and no credential

var (
	// firstDirective matches a possibly empty directive (RFC 6797, section 6.1) and captures its name and argument.
	firstDirective = regexp.MustCompile(`^\s*(?:(` + httpToken + `)\s*(?:=\s*(` + httpToken + `|"(?:[^"\\]|\\.)*")\s*)?)?(?:;|$)`)

	maxAgeSeconds = regexp.MustCompile(`^(\d+|"\d+")$`)
)

// isTransportSecurity validates Strict-Transport-Security per RFC 6797. Browsers skip unknown directives, but ignore
// the whole header if any directive is malformed or a known one is repeated.
func isTransportSecurity(value string) bool {
	arguments := map[string][]string{}
	for value != "" {
		match := firstDirective.FindStringSubmatch(value)
		if match == nil {
			return false
		}
		arguments[match[1]] = append(arguments[match[1]], match[2])
		value = value[len(match[0]):]
	}

	ages, subdomains := arguments["max-age"], arguments["includesubdomains"]
	hasOneAge := len(ages) == 1 && maxAgeSeconds.MatchString(ages[0])
	return hasOneAge && (len(subdomains) == 0 || slices.Equal(subdomains, []string{""}))
}
