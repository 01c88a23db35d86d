package admission

import (
	"bytes"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// credentialSource identifies where a request's credential was found.
type credentialSource int

const (
	fromNowhere credentialSource = iota
	fromAuthorization
	fromRoute   // the route's key_header or key_query
	fromBrowser // access_token or apikey in the query of a WebSocket or an event stream
	fromHook    // the FindCredential hook
)

// projectCredential is what errors ask API clients to send. They must not ask for a service-role key, because the
// client may be a browser.
const projectCredential = "your API key or access token" //nolint:gosec // a description, not a credential

// findCredential returns an API request's credential, which is empty if there is none. It tries these sources in order:
// the FindCredential hook, the Authorization header, the route's key_header, the route's key_query, and the query
// parameters that browsers use for streams. On a key_only route, it skips the Authorization header and the browser
// parameters, because they carry the upstream API's own credentials.
func findCredential(c *fasthttp.RequestCtx, r *request.Record, route *policy.Route) (credential []byte, source credentialSource, err error) {
	if credential = hooks.Of(c).CredentialResult().Credential; len(credential) > 0 {
		return credential, fromHook, nil
	}

	header := &c.Request.Header
	if r.Has.Authorization && !route.KeyOnly {
		if credential, err = inAuthorization(header, route.KeyScheme); len(credential) > 0 || err != nil {
			return credential, fromAuthorization, err
		}
	}

	if route.KeyHeader != "" {
		if credential, err = inHeader(header, route.KeyHeader); len(credential) > 0 || err != nil {
			return credential, fromRoute, err
		}
	}

	if route.KeyQuery != "" {
		if credential, err = inQuery(header, route.KeyQuery); len(credential) > 0 || err != nil {
			return credential, fromRoute, err
		}
	}

	if !route.KeyOnly {
		if credential = browser.QueryCredential(header); len(credential) > 0 {
			return credential, fromBrowser, nil
		}
	}
	return nil, fromNowhere, nil
}

// inAuthorization returns the credential that follows Bearer or the route's key_scheme. Any other scheme is assumed to
// be meant for the upstream and yields no credential. A value with no scheme is probably a mistake, so it is an error
// unless the route accepts bare keys. An empty value counts as no credential, because many web apps send one until the
// user logs in.
func inAuthorization(header *fasthttp.RequestHeader, keyScheme string) ([]byte, error) {
	values := header.PeekAll(fiber.HeaderAuthorization)
	if credential := request.CutBearer(values); len(credential) > 0 {
		return credential, nil
	}
	if len(values) != 1 {
		return nil, noBearer(values, projectCredential)
	}
	if len(values[0]) == 0 {
		return nil, nil
	}

	first, rest, hasRest := bytes.Cut(values[0], []byte(" "))
	isBearer := request.IsHeader(first, "Bearer")
	hasScheme := hasRest && !isBearer && httpguts.ValidHeaderFieldName(utils.UnsafeString(first))
	readsBareKeys := keyScheme == policy.KeySchemeNone

	switch {
	case hasScheme && !readsBareKeys && request.IsHeader(first, keyScheme):
		return request.AfterScheme(keyScheme, bytes.TrimLeft(rest, " "))
	case hasScheme:
		return nil, nil
	case readsBareKeys && !isBearer && len(first) > 0:
		return values[0], nil
	case keyScheme != "":
		return nil, request.Unauthorized("The Authorization header is malformed. " + howToSendKey(keyScheme))
	}
	return nil, noBearer(values, projectCredential)
}

func inHeader(header *fasthttp.RequestHeader, name string) ([]byte, error) {
	switch sent := header.PeekAll(name); len(sent) {
	case 0:
		return nil, nil
	case 1:
		return sent[0], nil
	}
	return nil, request.Unauthorized("There is more than one " + name + " header; send one.")
}

// inQuery returns the decoded value of a query parameter. Conflicting values are an error, because the API might read
// one that the gateway didn't check.
func inQuery(header *fasthttp.RequestHeader, name string) ([]byte, error) {
	_, query, _ := bytes.Cut(header.RequestURI(), []byte("?"))
	parameters := fasthttp.AcquireArgs()
	defer fasthttp.ReleaseArgs(parameters)
	parameters.ParseBytes(query)

	switch sent := slices.CompactFunc(parameters.PeekMulti(name), bytes.Equal); len(sent) {
	case 0:
		return nil, nil
	case 1:
		return bytes.Clone(sent[0]), nil
	}
	return nil, request.Unauthorized("The '" + name + "' query parameter appears more than once with different values. Send it only once.")
}

// noCredential returns the error for an API request whose required credential wasn't found. Operators alert on
// errors that begin with "A credential is missing", so keep those words.
func noCredential(c *fasthttp.RequestCtx, r *request.Record, route *policy.Route) error {
	if kind := preflight.KindOf(&c.Request.Header, r.Has.Fence); kind == preflight.Forwardable || kind == preflight.AnswerOnly {
		return refusedPreflight(r)
	}
	if hooks.Of(c).CredentialResult().CookiesWithheld {
		return errForeignCookies
	}

	var ways []string
	if !route.KeyOnly {
		if err := misplacedKey(string(c.Request.Header.Peek(fiber.HeaderAuthorization)), route.KeyScheme); err != nil {
			return err
		}
		if route.KeyScheme == "" && route.KeyHeader == "" && route.KeyQuery == "" {
			return request.Unauthorized("A credential is missing: send your API key or access token as 'Authorization: Bearer YOUR_KEY'.")
		}
		ways = append(ways, asAuthorization(route.KeyScheme))
	}

	if route.KeyHeader != "" {
		ways = append(ways, "in the "+route.KeyHeader+" header")
	}
	if route.KeyQuery != "" {
		ways = append(ways, "in the '"+route.KeyQuery+"' query parameter")
	}
	return request.Unauthorized("A credential is missing: send your API key " + strings.Join(ways, " or ") + ".")
}

// refusedPreflight returns the error for a CORS preflight on a path that needs a credential. The browser can't add
// one, so the advice is for the operator, who sees it as the reason in the audit log.
func refusedPreflight(r *request.Record) error {
	const missing = "A credential is missing: browsers send none with a CORS preflight. To allow cross-origin requests, the API provider must "
	if r.IsGuarded {
		return request.Unauthorized(missing + "register the 'cors' middleware before the gateway's.")
	}
	return request.Unauthorized(missing + "set 'cors' on this route, or 'preflight: forward' if the API handles CORS itself.")
}
