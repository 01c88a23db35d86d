package admission

import (
	"bytes"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

// maxWait is how long an acquire can wait for a lock. Many proxies give up after a minute.
const maxWait = 55 * time.Second

// PreferredWait returns how long a client wants to wait, from a header like "Prefer: wait=25". For an acquire, this is
// the time to wait for the lock. For a renewal, it is the time to wait for an unavailable store. Preferences that can't
// be parsed are ignored.
func PreferredWait(c *fasthttp.RequestCtx) (wait time.Duration, isStated bool) {
	for _, preferences := range c.Request.Header.PeekAll("Prefer") {
		for preference := range bytes.SplitSeq(preferences, []byte(",")) {
			preference, _, _ = bytes.Cut(preference, []byte(";"))
			name, value, _ := bytes.Cut(preference, []byte("="))
			if !bytes.EqualFold(bytes.TrimSpace(name), []byte("wait")) {
				continue
			}
			seconds, err := strconv.ParseUint(string(bytes.Trim(value, ` "`)), 10, 31) // 0 if it isn't a number
			return min(time.Duration(seconds)*time.Second, maxWait), err == nil
		}
	}
	return 0, false
}
