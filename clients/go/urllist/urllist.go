// Package urllist parses a gateway's URL, or a comma-separated list of them as in LOCKS_URL. Use it if you send
// your own requests to the same gateways as a client.
package urllist

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

const advice = "has to look like https://api.example.com"

// anotherURL matches the start of a second URL within one entry, which could otherwise pass for part of a path.
var anotherURL = regexp.MustCompile(`(?i)[\s;]https?://`)

var defaultPorts = map[string]string{"http": ":80", "https": ":443"}

// Parse returns the distinct URLs in text, without trailing slashes. There is at least one.
//
// It refuses mistakes that would otherwise look like an outage or stay hidden until a gateway fails. Errors never
// quote the text, which would be the secret key if the caller swapped two settings.
func Parse(text string) ([]string, error) {
	entries := split(text)
	if len(entries) == 0 {
		return nil, errors.New("invalid gateway URL: it " + advice)
	}

	var urls []string
	var scheme string
	seen := map[string]bool{}
	for i, entry := range entries {
		name := "it"
		if len(entries) > 1 {
			name = fmt.Sprintf("entry %d of %d", i+1, len(entries))
		}

		u, ok := parseEntry(entry)
		switch {
		case anotherURL.MatchString(entry):
			return nil, errors.New("invalid gateway URL: separate several URLs with commas")
		case !ok || (len(entries) > 1 && looksMistyped(u, entry)):
			return nil, fmt.Errorf("invalid gateway URL: %s %s", name, advice)
		case i > 0 && u.Scheme != scheme:
			return nil, fmt.Errorf("invalid gateway URL: %s uses %s, but entry 1 uses %s: "+
				"use the same scheme for all, or a change of gateway could expose the key", name, u.Scheme, scheme)
		}
		scheme = u.Scheme

		path := strings.TrimRight(u.EscapedPath(), "/")
		identity := strings.TrimSuffix(strings.ToLower(u.Host), defaultPorts[scheme]) + path
		if !seen[identity] {
			seen[identity] = true
			urls = append(urls, scheme+"://"+u.Host+path)
		}
	}
	return urls, nil
}

// split returns the non-empty entries of a list, without the spaces and quotes around them.
func split(text string) (entries []string) {
	for entry := range strings.SplitSeq(text, ",") {
		if entry = strings.TrimSpace(strings.Trim(strings.TrimSpace(entry), `"'`)); entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}

func parseEntry(entry string) (u *url.URL, ok bool) {
	u, err := url.Parse(entry)
	if err == nil && u.Port() != "" {
		_, err = strconv.ParseUint(u.Port(), 10, 16)
	}
	return u, err == nil && u.Host != "" && defaultPorts[u.Scheme] != ""
}

// looksMistyped reports whether a URL lacks its hostname, as with an unset variable, or is followed by other text, such
// as a key. A single URL is used immediately, but in a list the mistake would stay hidden until another gateway fails.
func looksMistyped(u *url.URL, entry string) bool {
	return u.Hostname() == "" || strings.ContainsFunc(entry, unicode.IsSpace)
}
