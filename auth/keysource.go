package auth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
)

// keySource is the location of a key set. If address is empty, the URL is found by OpenID discovery at the issuer.
type keySource struct{ issuer, address string }

// url returns the first URL to fetch: either the key set or the issuer's OpenID configuration.
func (s keySource) url() (*url.URL, error) {
	if s.address != "" || s.issuer == "" {
		return ParseKeyURL(s.address)
	}

	u, err := ParseKeyURL(strings.TrimSuffix(s.issuer, "/") + "/.well-known/openid-configuration")
	if err != nil || u.RawQuery != "" {
		return nil, errors.New("OpenID discovery needs an issuer that is a plain https URL; add jwks_url or jwks_file")
	}
	return u, nil
}

// check fetches the key set once. It returns an error if the set is unusable, and logs the entries that would be
// skipped.
func (s keySource) check(ctx context.Context) error {
	set, err := s.fetch(ctx, newKeyClient())
	if err == nil {
		set.logSkipped(s.logger(slog.Default()))
	}
	return err
}

// logger returns log with the issuer as an attribute, or with the setting's name for the gateway's own key set.
func (s keySource) logger(log *slog.Logger) *slog.Logger {
	if s.issuer == "" {
		return log.With("setting", "GATEWAY_JWKS_URL")
	}
	return log.With("issuer", s.issuer)
}

// fetch downloads and parses the key set. Errors never quote its URL.
func (s keySource) fetch(ctx context.Context, client *http.Client) (publishedSet, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()

	from, err := s.url()
	if err != nil {
		return publishedSet{}, err
	}
	if s.address == "" {
		if from, err = s.discover(ctx, client, from); err != nil {
			return publishedSet{}, fmt.Errorf("OpenID discovery: %w", err)
		}
	}

	data, err := fetchJSON(ctx, client, from)
	if err != nil {
		return publishedSet{}, err
	}
	// An empty issuer means that this is the gateway's own key set. It allows fewer algorithms than an issuer's set does.
	if s.issuer == "" {
		return parsePublished(data, algorithms)
	}
	return parseIssuerKeys(data)
}

// discover returns the URL of the key set from the issuer's OpenID configuration. It may be on
// another host, but an https issuer can't point to plain http.
func (s keySource) discover(ctx context.Context, client *http.Client, from *url.URL) (*url.URL, error) {
	data, err := fetchJSON(ctx, client, from)
	if err != nil {
		return nil, err
	}

	var configuration struct {
		Issuer string `json:"issuer"`
		KeySet string `json:"jwks_uri"`
	}
	if json.Unmarshal(data, &configuration) != nil || configuration.KeySet == "" {
		return nil, errors.New("the response is not an OpenID configuration; check the issuer, or add jwks_url")
	}
	if configuration.Issuer != s.issuer {
		return nil, fmt.Errorf("the provider identifies itself as %.200q; "+
			"the issuer must exactly match the iss claim in its tokens", configuration.Issuer)
	}

	keySet, err := ParseKeyURL(configuration.KeySet)
	switch {
	case err != nil:
		return nil, fmt.Errorf("jwks_uri: %w", err)
	case keySet.Scheme != "https" && from.Scheme == "https":
		return nil, errors.New("jwks_uri is not https; if you trust it, set it as jwks_url")
	}
	return keySet, nil
}
