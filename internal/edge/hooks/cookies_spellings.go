package hooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"
	"golang.org/x/net/http/httpguts"
)

// Servers read some cookie names as others: PHP reads team.id as team_id, and keeps the first value. When a hook sets or
// deletes a cookie, the client's other spellings of it are therefore dropped.
//
// The gateway only sees how the hooks changed the header, and deleting team_id changes nothing if the client sent only
// team.id. Nor does setting it to the value that the client sent. So if the client sent an ambiguous name, the hooks get
// empty placeholder cookies to change. Each placeholder appears twice. SetCookie removes duplicates, so even setting an
// empty value is then a change.

// sweepDetector is a placeholder that no hook knows by name. If it changes, a hook went through all the cookies, as an
// allowlist does. Changes to the other placeholders then mean nothing: a hook that keeps only connect.sid also deletes
// the connect_sid placeholder.
const sweepDetector = "gateway-placeholder"

var underscorer = strings.NewReplacer(".", "_", " ", "_", "[", "_")

// nameAsRead returns the name under which a server may store a cookie. Some servers decode names, and Django trims
// Unicode spaces. The other rules are PHP's, which reads team[id] as an element of the array team.
func nameAsRead(name string) string {
	if strings.ContainsAny(name, "%+") {
		name = string(fasthttp.AppendUnquotedArg(nil, []byte(name)))
	}
	if array, index, _ := strings.Cut(name, "["); strings.Contains(index, "]") {
		name = array
	}
	return underscorer.Replace(strings.TrimSpace(name))
}

// spellingKey returns the same string for all spellings of a cookie name. ASP.NET ignores case. Unlike in header names,
// other punctuation counts, because _csrf and csrf are different cookies on every server.
func spellingKey(name string) string { return strings.ToLower(nameAsRead(name)) }

// nameOrWord returns a cookie's name or, if it has none, its text. fasthttp reads a bare word as a value without a name,
// but net/http and PHP read it as the name of an empty cookie.
func nameOrWord(name, cookie []byte) string {
	if len(name) == 0 {
		return string(cookie)
	}
	return string(name)
}

// placeholderNames returns the names that need a placeholder, given the header lines that the client sent.
func placeholderNames(sent []byte) map[string]bool {
	needed := map[string]bool{}
	firstNames := map[string]string{} // first name seen for each spellingKey, or "" if it was a bare word
	for name, cookie := range cookiesIn(sent) {
		word := nameOrWord(name, cookie)
		if asRead := nameAsRead(word); asRead != word {
			needed[asRead] = true
		}

		key := spellingKey(word)
		if first, isRepeated := firstNames[key]; !isRepeated {
			firstNames[key] = string(name)
		} else if first != string(name) {
			needed[first] = true
			needed[string(name)] = true
		}
	}

	// A decoded name can contain anything, including "=" and ";".
	maps.DeleteFunc(needed, func(name string, _ bool) bool { return !httpguts.ValidHeaderFieldName(name) })
	if len(needed) > 0 {
		needed[sweepDetector] = true
	}
	return needed
}

// addCookiePlaceholders adds the placeholders after the client's cookies, so that hooks still read the client's values.
func addCookiePlaceholders(to *fasthttp.RequestHeader, sent []byte) {
	for _, name := range slices.Sorted(maps.Keys(placeholderNames(sent))) {
		to.Add(fasthttp.HeaderCookie, name+"=; "+name+"=")
	}
}

// removePlaceholders removes a name's placeholders from the cookies as the hooks received and left them. It keeps the
// client's own empty cookies, or deleting one of those wouldn't count as a change.
func removePlaceholders(name string, original, updated map[string][]string) {
	const copies = 2 // each placeholder appears twice
	fromClient := max(0, countEmpty(name, original[name])-copies)
	for _, cookies := range []map[string][]string{original, updated} {
		extra := max(0, countEmpty(name, cookies[name])-fromClient)
		cookies[name] = cookies[name][extra:]
	}
}

// countEmpty returns the number of empty cookies in a group from cookiesByName, where they come first.
func countEmpty(name string, group []string) (n int) {
	for n < len(group) && group[n] == name+"=" {
		n++
	}
	return n
}
