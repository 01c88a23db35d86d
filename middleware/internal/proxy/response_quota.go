package proxy

import (
	"bytes"
	"net/http"
	"regexp"
	"slices"

	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// These patterns match a RateLimit or RateLimit-Policy entry such as "day";r=5;t=60. The syntax follows RFC 9651: a
// quoted name followed by parameters, whose values are strings, numbers, tokens, byte sequences or booleans.
const (
	quotedText     = `"(?:[ !#-\[\]-~]|\\["\\])*"`
	parameterValue = quotedText + `|-?\d{1,15}|-?\d{1,12}\.\d{1,3}|[A-Za-z*][\w!#$%&'*+.^|~:/-]*|:[A-Za-z0-9+/=]*:|\?[01]`
	quotaParameter = `; *[a-z*][a-z0-9_.*-]*(?:=(?:` + parameterValue + `))?`
)

var (
	listItem   = regexp.MustCompile(`(?:` + quotedText + `|\\"|[^,])+`) // a quoted comma doesn't end an item, and \" doesn't start a quote
	quotaEntry = regexp.MustCompile(`^(` + quotedText + `)(?:` + quotaParameter + `)*$`)
)

// chooseQuotaHeaders resolves conflicts between the gateway's and the upstream's quota headers. Normally the gateway's
// win, except that the RateLimit and RateLimit-Policy lists are merged. If the upstream responds with 429, the
// gateway's headers are removed because they would suggest that quota remains.
func (x *exchange) chooseQuotaHeaders() {
	r, to := &x.response, &x.client.Response.Header
	if r.status == http.StatusTooManyRequests {
		for _, name := range [...]string{"X-RateLimit-Limit", "X-RateLimit-Remaining", "X-RateLimit-Reset", "RateLimit", "RateLimit-Policy"} {
			to.Del(name)
		}
		return
	}

	for _, name := range [...]string{"RateLimit", "RateLimit-Policy"} {
		x.joinQuotaLists(name)
	}
	r.headers = slices.DeleteFunc(r.headers, func(h header) bool { return len(to.PeekBytes(h.name)) > 0 })
	quota.DropDistantReset(to, r.status)
}

// joinQuotaLists appends the upstream's entries to the gateway's RateLimit or RateLimit-Policy header. It skips entries
// whose names the gateway already uses. It also skips entries that don't match quotaEntry, such as limit=100 from an
// older draft of the standard. One such entry would make clients ignore the whole list.
func (x *exchange) joinQuotaLists(name string) {
	var items [][]byte
	for _, h := range x.response.headers {
		if request.IsHeader(h.name, name) {
			items = append(items, listItem.FindAll(h.value, -1)...)
		}
	}
	if len(items) == 0 {
		return
	}

	to := &x.client.Response.Header
	own := to.Peek(name)
	list := [][]byte{own}
	for _, item := range items {
		if entry := quotaEntry.FindSubmatch(bytes.TrimSpace(item)); entry != nil && !bytes.Contains(own, entry[1]) {
			list = append(list, entry[0])
		}
	}
	to.SetBytesV(name, bytes.Join(list, []byte(", ")))
}
