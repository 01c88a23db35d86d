package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/credential/mask"
)

const (
	maxSearchForm  = 1 << 20  // form size in bytes; an uncaught axios error alone exceeds 32 KiB
	maxSearchText  = 8 << 10  // text length in bytes, after redaction
	maxFilterQuery = 32 << 10 // size in bytes of the Audit page's encoded filters, after redaction
)

// pathWithQuery matches a path or request line that has a query string, and captures the part before it.
var pathWithQuery = regexp.MustCompile(`^((?:[A-Z]+ )?/[^\s?]*)\?\S*(?: HTTP/\S+)?$`)

// keyLabel matches what precedes a key in a header, like "Bearer " or "X-Api-Key: ".
var keyLabel = regexp.MustCompile(`(?i)^(?:[\w-]+:\s+)?(?:bearer\s+)?`)

// submitSearch redirects a submitted search to its results. The form uses POST because a pasted error often contains a key
// or a lock token, which a URL would leave in the browser's history and in proxy logs.
func (c *Console) submitSearch(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxSearchForm)
	err := r.ParseForm()
	text := redactSearch(r.PostForm.Get("q"))
	if err != nil || len(text) > maxSearchText {
		c.refuseSearch(w, r)
		return
	}

	path := cmp.Or(c.pathOfKey(r.Context(), r.PostForm.Get("q"), "/"), "/?q="+url.QueryEscape(mask.Name(text)))
	http.Redirect(w, r, root(r)+path, http.StatusSeeOther) //nolint:gosec // a local path with an encoded query
}

// submitFilters is like submitSearch, for the form on the Audit page.
func (c *Console) submitFilters(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxSearchForm)
	err := r.ParseForm()
	filters := auditFilters(r.PostForm)
	if err != nil || len(filters.Encode()) > maxFilterQuery {
		c.refuseSearch(w, r)
		return
	}

	if owner := c.ownerOf(filters.Get("key")); owner.KeyID != "" {
		filters.Set("key", owner.KeyID)
	}
	if _, err := c.auditQuery(filters, nil); err != nil { // check before masking, which would make a key look like an id
		c.refuseFilters(w, r, filters, err)
		return
	}

	for name := range filters {
		filters.Set(name, c.withoutKey(filters.Get(name)))
	}
	http.Redirect(w, r, root(r)+"/requests?"+filters.Encode(), http.StatusSeeOther) //nolint:gosec // a local path with an encoded query
}

// refuseFilters shows the form again with the error, clearing any fields that contain secrets. It doesn't redirect,
// because the invalid value may be a secret pasted into the wrong field.
func (c *Console) refuseFilters(w http.ResponseWriter, r *http.Request, filters url.Values, invalid error) {
	for name := range filters {
		if value := filters.Get(name); mask.HasKey(value) || c.withoutKey(redactSearch(value)) != value {
			filters.Del(name)
		}
	}
	c.render(w, r, http.StatusBadRequest, "audit", auditData{Form: newForm(auditlog.Filters, filters), Invalid: invalid})
}

func (c *Console) refuseSearch(w http.ResponseWriter, r *http.Request) {
	c.render(w, r, http.StatusBadRequest, "problem",
		errorPage{"Can't search for this text", "It's too long or malformed. Paste only the part that contains the request id."})
}

// withoutKey returns the key's id if text is a key in the registry. Otherwise it masks any keys in text.
func (c *Console) withoutKey(text string) string {
	if owner, isKey := c.Registry.Principal([]byte(text)); isKey {
		text = owner.KeyID
	}
	return mask.Name(text)
}

// redactSearch removes the secrets from a search. It drops a path's query string first, because a token there would
// make the path look like a pasted error.
func redactSearch(text string) string {
	text = strings.TrimSpace(text)
	redacted := requestid.Redact(pathWithQuery.ReplaceAllString(text, "$1"))

	// If nothing is left of a URL because of a secret in its query, its path is still worth searching for.
	if path := pathInURL(text); path != "" && requestid.IsTextWithoutID(redacted) {
		return requestid.Redact(path)
	}
	return redacted
}

// pathOfKey returns the path of a search for a pasted key's id, or "" if text isn't a key that the gateway recognizes.
// If the key list doesn't have the key, as with an unused signed key or a user's token, it returns its project's path.
// The key may be pasted along with its scheme and its header's name.
func (c *Console) pathOfKey(ctx context.Context, text, searchPath string) string {
	text = keyLabel.ReplaceAllString(strings.TrimSpace(text), "")
	if len(text) > maxSearchText {
		return ""
	}

	if owner, isIssued := c.Registry.Principal([]byte(text)); isIssued {
		return searchPath + "?q=" + url.QueryEscape(owner.KeyID)
	}

	owner := c.ownerOf(text)
	if owner.Project == uuid.Nil {
		return ""
	}

	isSameKey := func(row KeyRow) bool { return row.KeyID == owner.KeyID && row.ProjectID == owner.Project }
	if owner.KeyID != "" && slices.ContainsFunc(c.findKeys(ctx, owner.KeyID).Rows, isSameKey) {
		return searchPath + "?q=" + url.QueryEscape(mask.Name(owner.KeyID))
	}
	return display.ProjectPath(owner.Project)
}

// ownerOf returns the owner of an issued, adopted or signed key, even an expired one. It returns the zero Principal for
// any other text, including a key whose signature is invalid, because anyone could have written its claims.
func (c *Console) ownerOf(text string) auth.Principal {
	if owner, isIssued := c.Registry.Principal([]byte(text)); isIssued || !mask.HasKey(text) {
		return owner
	}

	owner, err := c.Verify(text)
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok && refusal.Expired != nil {
		return *refusal.Expired
	}
	return owner
}
