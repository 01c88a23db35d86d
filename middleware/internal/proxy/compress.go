package proxy

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/gofiber/fiber/v2"
	"github.com/klauspost/compress/gzip"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// minCompressSize is the size in bytes of the smallest body that is worth compressing.
const minCompressSize = 1 << 10

// acceptsGzip reports whether the request's Accept-Encoding allows gzip. An explicit gzip entry overrides "*".
func acceptsGzip(req *fasthttp.RequestHeader) bool {
	acceptsAny := false
	for _, list := range req.PeekAll(fiber.HeaderAcceptEncoding) {
		for item := range bytes.SplitSeq(list, []byte(",")) {
			coding, weight, _ := bytes.Cut(item, []byte(";"))
			switch coding = bytes.TrimSpace(coding); {
			case request.IsHeader(coding, "gzip"):
				return isAcceptable(weight)
			case string(coding) == "*":
				acceptsAny = isAcceptable(weight)
			}
		}
	}
	return acceptsAny
}

// isAcceptable reports whether a weight like "q=0.5" is above 0. An empty weight means 1.
func isAcceptable(weight []byte) bool {
	if len(weight) == 0 {
		return true
	}
	_, number, _ := bytes.Cut(weight, []byte("="))
	quality, err := strconv.ParseFloat(string(bytes.TrimSpace(number)), 64)
	return err == nil && quality > 0
}

// mayCompress reports whether the policy and the upstream's response allow compression. Call it before setHeaders,
// because a Cache-Control value in the policy's response_headers can replace the upstream's no-transform.
func (x *exchange) mayCompress() bool {
	r := &x.response
	if !x.route.routeSet.policy.Compresses() || r.status == http.StatusPartialContent || r.status == http.StatusNoContent {
		return false
	}

	isTooSmall := r.length >= 0 && r.length < minCompressSize && r.status != http.StatusNotModified
	announcesDigest := slices.ContainsFunc(bytes.Split(r.trailers, []byte(",")), isDigest)
	return !isTooSmall && !announcesDigest && !slices.ContainsFunc(r.headers, header.forbidsCompression)
}

// chooseCompression decides whether to gzip the response and adjusts its headers. Call it after setHeaders, and only if
// mayCompress returned true.
func (x *exchange) chooseCompression() {
	to := &x.client.Response.Header
	for name, value := range to.All() { // includes headers set by the policy and by hooks
		if (header{name, value}).forbidsCompression() {
			return
		}
	}

	// A 304 is exempt from the Content-Type check, since it rarely has that header. It needs the same Vary as the full
	// response, because caches replace their stored Vary with the one in the 304.
	if !isText(to.ContentType()) && x.response.status != http.StatusNotModified {
		return
	}
	apicall.AddVary(to, fiber.HeaderAcceptEncoding)

	// Don't compress for HTTP/1.0 clients. The response would have neither a Content-Length nor chunked encoding, so
	// they couldn't detect a truncated body.
	x.compresses = x.acceptsGzip && x.isHTTP11 && !x.hasNoBody()
	if !x.compresses {
		return
	}

	to.SetContentEncoding("gzip")
	if len(to.Peek(fiber.HeaderAcceptRanges)) > 0 {
		to.Set(fiber.HeaderAcceptRanges, "none") // the upstream's ranges refer to the uncompressed body
	}
}

// forbidsCompression reports whether a response with this header must reach the client unmodified.
func (h header) forbidsCompression() bool {
	switch is := func(name string) bool { return request.IsHeader(h.name, name) }; {
	case is(fiber.HeaderContentEncoding), is(fiber.HeaderContentRange), isDigest(h.name):
		return true
	case is(fiber.HeaderETag):
		// Compressing the body would require changing a strong ETag. The API wouldn't recognize the new value when the
		// client sent it back in If-Match.
		return !bytes.HasPrefix(h.value, []byte("W/"))
	}
	return h.hasCacheDirective("no-transform")
}

// isDigest reports whether the named header or trailer carries a checksum of the body.
func isDigest(name []byte) bool {
	name = bytes.TrimSpace(name)
	is := func(digest string) bool { return request.IsHeader(name, digest) }
	return is("Content-Digest") || is("Repr-Digest") || is("Digest") || is("Content-MD5")
}

// isText reports whether contentType denotes text, JSON or XML. It excludes event streams.
func isText(contentType []byte) bool {
	mediaType, _, _ := bytes.Cut(contentType, []byte(";"))
	mediaType = bytes.ToLower(bytes.TrimSpace(mediaType))

	switch string(mediaType) {
	case "text/event-stream":
		return false
	case "application/json", "application/x-ndjson", "application/ndjson", "application/jsonl", "application/xml", "application/javascript":
		return true
	}
	return bytes.HasPrefix(mediaType, []byte("text/")) || bytes.HasSuffix(mediaType, []byte("+json")) || bytes.HasSuffix(mediaType, []byte("+xml"))
}

// setBody hands a fully received body to fasthttp. The slice must remain valid until x.Close is called.
func (x *exchange) setBody(body []byte) {
	if !x.compresses {
		x.client.Response.SetBodyRaw(body)
		return
	}

	w := newGzipWriter(x.client.Response.BodyWriter())
	_, _ = w.Write(body) // writing to memory can't fail
	_ = w.Close()
}

// gzipWriter compresses each write independently and sends it immediately. A stateful compressor would hold a megabyte
// of memory for as long as the client keeps reading.
type gzipWriter struct {
	to   io.Writer
	gzip *gzip.Writer
	part bytes.Buffer // coalesces the compressor's small writes into one chunk
}

func newGzipWriter(to io.Writer) *gzipWriter {
	w := &gzipWriter{to: to}
	w.gzip, _ = gzip.NewWriterLevel(&w.part, gzip.StatelessCompression) // fails only for an invalid level
	return w
}

// Write compresses and sends part. It returns the number of uncompressed bytes written.
func (w *gzipWriter) Write(part []byte) (int, error) {
	_, _ = w.gzip.Write(part) // writing to memory can't fail
	if _, err := w.part.WriteTo(w.to); err != nil {
		return 0, err
	}
	return len(part), nil
}

// Close sends the gzip checksum. Don't call it for a truncated body, which would then look complete.
func (w *gzipWriter) Close() error {
	_ = w.gzip.Close() // writing to memory can't fail
	_, err := w.part.WriteTo(w.to)
	return err
}
