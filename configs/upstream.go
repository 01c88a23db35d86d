package configs

import (
	"strings"

	"github.com/project-locks/gateway/internal/transport/upstream"
)

// UpstreamURL is the base URL for forwarded requests.
type UpstreamURL struct {
	Scheme string // http or https
	Host   string // HOST or HOST:PORT; comma-separated if there are several instances
	Path   string // prepended to every request path; has no trailing slash and may be empty
}

// IsSet reports whether an upstream is configured.
func (u UpstreamURL) IsSet() bool { return u.Host != "" }

// String returns the URL, or "" if no upstream is configured.
func (u UpstreamURL) String() string {
	if !u.IsSet() {
		return ""
	}
	return upstream.URL(u).String()
}

// UnmarshalText parses a URL or a comma-separated list of instance URLs. Its errors never quote a URL, which may
// contain a password.
func (u *UpstreamURL) UnmarshalText(text []byte) error {
	parsed, err := upstream.Parse(splitURLs(string(text))...)
	if err == nil {
		*u = UpstreamURL(parsed)
	}
	return err
}

// splitURLs splits list on commas, except those that are part of a URL's path.
func splitURLs(list string) (urls []string) {
	for part := range strings.SplitSeq(list, ",") {
		if len(urls) == 0 || strings.Contains(part, "://") {
			urls = append(urls, strings.TrimSpace(part))
		} else {
			urls[len(urls)-1] += "," + part
		}
	}
	return urls
}
