package admission

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Bearer returns the credential in the Authorization header.
func Bearer(c *fasthttp.RequestCtx) ([]byte, error) {
	values := c.Request.Header.PeekAll(fiber.HeaderAuthorization)
	if credential := request.CutBearer(values); len(credential) > 0 {
		return credential, nil
	}
	return nil, noBearer(values, "a service-role key")
}

// noBearer returns an error explaining why CutBearer found no credential in values. The error asks the client to send
// the wanted kind of credential.
func noBearer(values [][]byte, wanted string) error {
	switch {
	case len(values) == 0:
		return request.Unauthorized("The Authorization header is missing; send Bearer and " + wanted + ".")
	case len(values) > 1:
		return request.Unauthorized("There is more than one Authorization header; send one.")
	}

	if err := misplacedKey(string(values[0]), ""); err != nil {
		return err
	}
	return request.Unauthorized("The Authorization header must have the format 'Bearer KEY', where KEY is " + wanted + ".")
}

// shortWord matches schemes that are too short to be a secret and so are safe to quote in an error.
var shortWord = regexp.MustCompile(`^[A-Za-z][A-Za-z-]{0,11}:?$`)

// boundSchemes lists, in lowercase, the schemes whose tokens are bound to the client's private key: DPoP (RFC 9449), GNAP
// (RFC 9635) and two that Microsoft Entra uses.
var boundSchemes = []string{"dpop", "gnap", "pop", "mtls_pop"}

// checkBoundToken refuses a DPoP-bound token that is sent to a DPoP route without the DPoP scheme, because
// the API might then skip checking its proof. RFC 9449, section 7.2, lets clients send it as Bearer to other routes.
func checkBoundToken(c *fasthttp.RequestCtx, token []byte, route *policy.Route) error {
	if !strings.EqualFold(route.KeyScheme, "DPoP") {
		return nil
	}

	scheme, sent, _ := bytes.Cut(c.Request.Header.Peek(fiber.HeaderAuthorization), []byte(" "))
	if request.IsHeader(scheme, "DPoP") && bytes.Equal(bytes.TrimLeft(sent, " "), token) {
		return nil
	}
	return request.Unauthorized("Not accepted: this token is bound to a key. Send it as 'Authorization: DPoP YOUR_TOKEN', with a proof in the DPoP header.")
}

// misplacedKey returns an error describing the mistake in an Authorization value that contains a key without the Bearer
// prefix or the route's keyScheme. It returns nil if the value contains no recognizable key and isn't a bound token.
func misplacedKey(value, keyScheme string) error {
	advice := howToSendKey(keyScheme)
	scheme, rest, hasScheme := strings.Cut(value, " ")

	// Don't advise resending a bound token under another scheme, because the API might then skip checking its proof.
	if slices.Contains(boundSchemes, strings.ToLower(scheme)) {
		return request.Unauthorized("This path doesn't accept " + scheme + " tokens. Ask the API provider how to authenticate.")
	}

	if strings.EqualFold(scheme, "Basic") {
		login, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(rest)) // on error, login holds what was decoded so far
		if mask.HasKey(string(login)) {
			return request.Unauthorized("This path doesn't accept Basic authentication. " + advice)
		}
	}

	switch {
	case !mask.HasKey(value):
		return nil
	case strings.IndexAny(value, `"'“‘`) == 0:
		return request.Unauthorized("The Authorization header's value must not be in quotes. " + advice)
	case hasScheme && shortWord.MatchString(scheme):
		return request.Unauthorized("This path doesn't accept '" + scheme + "' as an authorization scheme. " + advice)
	}
	return request.Unauthorized("The Authorization header contains a key but isn't formatted correctly. " + advice)
}

// howToSendKey returns a sentence that shows the Authorization header for a route's keyScheme.
func howToSendKey(keyScheme string) string { return "Send the key " + asAuthorization(keyScheme) + "." }

// asAuthorization completes the phrase "send the key ..." for a route's keyScheme.
func asAuthorization(keyScheme string) string {
	switch {
	case keyScheme == policy.KeySchemeNone:
		return "as 'Authorization: YOUR_KEY'"
	case strings.EqualFold(keyScheme, "Basic"):
		return "as the username in Basic authentication"
	}
	return "as 'Authorization: " + cmp.Or(keyScheme, "Bearer") + " YOUR_KEY'"
}
