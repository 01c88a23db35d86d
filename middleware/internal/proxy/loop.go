package proxy

import (
	"bytes"
	"crypto/hmac"
	cryptorand "crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// An upstream can lead back to the gateway, which would then count and bill one request again and again. Each pass
// therefore adds a mark to the request, and a request with routing.MaxPasses marks is refused.
//
// The refusal travels back through the passes as a 400 with headerLoop, and none of them charges credits. Only the first
// pass turns it into a 502, which is logged and raises alarms. That pass got a request without marks, so no client can
// have forged them. A 5xx inside the loop would also invite a load balancer to retry at every pass.
//
// A client may control some of an API's response headers, so headerLoop alone proves nothing. Each mark is followed by
// a random nonce, and a pass accepts only a refusal that repeats its nonce.
//
// The marks aren't sent in CDN-Loop (RFC 8586), because some APIs expect that header to be exactly "cloudflare".
const (
	headerVia  = protocol.HeaderVia // request header with one MARK-NONCE value per pass
	headerLoop = "X-Volcano-Loop"   // response header that identifies errLoop
)

var (
	errLoop = request.Invalid("The request has passed through the gateway too many times, so it was stopped as a forwarding loop.")

	errUpstreamLoops = upstreamUnavailable("The request kept returning to the gateway, so it was stopped as a forwarding loop; "+
		"the upstream may have processed it.", traffic.ErrLoop)
)

// newMark returns the mark for headerVia. Gateways with the same signing secret share it, so a loop through a load
// balancer is no longer than a direct one. It must be unguessable, or clients could make an API's callback fail.
func newMark(settings configs.Settings) []byte {
	if len(settings.Secrets) == 0 {
		return []byte(cryptorand.Text())
	}

	mac := hmac.New(sha256.New, settings.Secrets[0].Bytes())
	mac.Write([]byte(headerVia))
	return hex.AppendEncode(nil, mac.Sum(nil)[:8])
}

// appendVia appends headerVia with a new nonce.
func (x *exchange) appendVia(b []byte) []byte {
	x.nonce = rand.Uint64() //nolint:gosec // the runtime's ChaCha8 is unpredictable, and cheaper than crypto/rand
	b = append(b, headerVia+": "...)
	b = append(b, x.proxy.mark...)
	b = append(b, '-')
	b = strconv.AppendUint(b, x.nonce, 16)
	return append(b, "\r\n"...)
}

// checkPasses refuses a request that keeps returning. It counts substrings because a proxy may have joined the
// header's values into one line.
func (p *Proxy) checkPasses(r *request.Record, header *fasthttp.RequestHeader) error {
	if !r.Has.Via {
		return nil
	}

	passes := 0
	for _, marks := range header.PeekAll(headerVia) {
		passes += bytes.Count(marks, p.mark)
	}
	if passes >= routing.MaxPasses {
		return errLoop
	}
	return nil
}

// setLoopHeader repeats the previous pass's nonce in the response. That reveals nothing, because the recipient sent it.
func setLoopHeader(c *fasthttp.RequestCtx) {
	if lines := c.Request.Header.PeekAll(headerVia); len(lines) > 0 {
		last := lines[len(lines)-1]
		c.Response.Header.SetBytesV(headerLoop, last[bytes.LastIndexByte(last, '-')+1:])
	}
}

// checkLoop returns an error if the upstream's response is a gateway's errLoop for this request.
func (x *exchange) checkLoop() error {
	isLoopHeader := func(h header) bool {
		return request.IsHeader(h.name, headerLoop) && string(h.value) == strconv.FormatUint(x.nonce, 16)
	}
	switch {
	case x.response.status != http.StatusBadRequest || !slices.ContainsFunc(x.response.headers, isLoopHeader):
		return nil
	case x.hasMarks:
		return errLoop
	}
	return errUpstreamLoops
}
