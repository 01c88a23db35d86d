package hooks

import (
	"bytes"
	"iter"
	"reflect"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"
)

// fasthttp stores request cookies only in parsed form, and its parser is lossy. It strips the quotes around a value,
// and it drops cookies that contain other quotes or backslashes, such as JSON values. This file ensures that the API
// still receives the original form of any cookie that the hooks didn't change.

const unparsable = `"\`

var percentEncoder = strings.NewReplacer(`"`, "%22", `\`, "%5C")

// parsableCookies percent-encodes the characters that would make fasthttp drop a cookie. Otherwise hooks couldn't
// delete or replace that cookie.
func parsableCookies(header []byte) []byte {
	if !bytes.ContainsAny(header, unparsable) {
		return header
	}

	cookies := strings.Split(string(header), ";")
	for i, cookie := range cookies {
		start := strings.IndexByte(cookie, '=') + 1
		value := strings.Trim(cookie[start:], " \t")
		if isQuoted := len(value) > 1 && value[0] == '"' && value[len(value)-1] == '"'; isQuoted {
			value = value[1 : len(value)-1]
		}
		if strings.ContainsAny(value, unparsable) {
			cookies[i] = cookie[:start] + percentEncoder.Replace(value)
		}
	}
	return []byte(strings.Join(cookies, ";"))
}

// mergeCookies returns the Cookie header to send to the API. Cookies that no hook touched come first, exactly as the
// client sent them. The arguments are three versions of the header lines: as the client sent them, as the hooks
// received them, and as the hooks left them.
func mergeCookies(sent, before, after []byte) []byte {
	original, updated := cookiesByName(before), cookiesByName(after)
	placeholders := placeholderNames(sent)
	if !slices.Equal(original[sweepDetector], updated[sweepDetector]) {
		for name := range placeholders {
			removePlaceholders(name, original, updated)
		}
	}

	changed, changedSpellings := map[string]bool{}, map[string]bool{}
	for _, cookies := range []map[string][]string{original, updated} {
		for name := range cookies {
			changed[name] = !slices.Equal(original[name], updated[name])
			isElement := strings.Contains(name, "]") // changing cart[a] must not drop cart[b]
			if changed[name] && !isElement {
				changedSpellings[spellingKey(name)] = true
			}
		}
	}

	var merged [][]byte
	for name, cookie := range cookiesIn(sent) {
		if !changed[string(name)] && !changedSpellings[spellingKey(nameOrWord(name, cookie))] {
			merged = append(merged, cookie)
		}
	}
	for name, cookie := range cookiesIn(after) {
		// Unlike SetCookie, adding a cookie leaves its placeholders in the header.
		isLeftover := placeholders[string(name)] && len(cookie) == len(name)+len("=") && len(updated[string(name)]) > 1
		if changed[string(name)] && !isLeftover {
			merged = append(merged, cookie)
		}
	}
	return bytes.Join(merged, []byte("; "))
}

// cookiesByName groups cookies by name. It sorts each group because fasthttp reorders cookies when one is deleted.
func cookiesByName(lines []byte) map[string][]string {
	all := map[string][]string{}
	for name, cookie := range cookiesIn(lines) {
		all[string(name)] = append(all[string(name)], string(cookie))
	}

	for _, cookies := range all {
		slices.Sort(cookies)
	}
	return all
}

// cookiesIn yields the name and full text of each cookie in the header lines. A cookie without "=" has an empty name.
func cookiesIn(lines []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, cookie []byte) bool) {
		for header, cookies := range headersIn(lines) {
			if !isNamed(header, fasthttp.HeaderCookie) {
				continue
			}

			for cookie := range bytes.SplitSeq(cookies, []byte(";")) {
				cookie = bytes.Trim(cookie, " \t")
				name := cookie[:max(0, bytes.IndexByte(cookie, '='))]
				if len(cookie) > 0 && !yield(bytes.TrimRight(name, " \t"), cookie) {
					return
				}
			}
		}
	}
}

// restoreCookies takes the header lines that the client sent. If the hooks changed the Cookie header, it restores each
// cookie they didn't touch to its original form.
func (r *result) restoreCookies(sent []byte) {
	for i, h := range r.added {
		if isNamed(h.Name, fasthttp.HeaderCookie) {
			r.added[i].Value = mergeCookies(sent, r.before, slices.Concat(h.Name, []byte(": "), h.Value))
		}
	}

	// The header is empty if only placeholders were left.
	r.added = slices.DeleteFunc(r.added, func(h Header) bool { return len(h.Value) == 0 && isNamed(h.Name, fasthttp.HeaderCookie) })
}

func setsCookie(h Header) bool { return isNamed(h.Name, fasthttp.HeaderSetCookie) }

// isSessionLocal reports whether a c.Locals key belongs to Fiber's session middleware. The middleware saves a new
// session's ID under that key, and from then on uses that ID instead of the one in the cookie. The key's type is
// unexported, so it has to be identified by reflection.
func isSessionLocal(key any) bool {
	return key != nil && reflect.TypeOf(key).PkgPath() == "github.com/gofiber/fiber/v2/middleware/session"
}

func isNamed(name []byte, want string) bool {
	return len(name) == len(want) && strings.EqualFold(utils.UnsafeString(name), want)
}
