package h2

import (
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// malformedHead replaces a request that can't be translated faithfully to HTTP/1.1. fasthttp fails to parse it, so the
// gateway responds with 400 and audits it like any other unparsable request.
const malformedHead = "malformed\r\n\r\n"

// head returns the request line and headers in HTTP/1.1 format. x/net has already validated the characters in the
// target and all fields, refused hop-by-hop headers, and joined the cookies. The :scheme pseudo-header is ignored
// because the client could forge it.
func head(r *http.Request) []byte {
	if !hasPlainLine(r) || !hasOneHost(r) || !hasValidLength(r) {
		return []byte(malformedHead)
	}

	const usualSize = 512
	b := make([]byte, 0, usualSize)
	b = append(b, r.Method+" "+r.RequestURI+" HTTP/1.1\r\n"...)
	b = appendHeader(b, "Host", r.Host)
	for name, values := range r.Header {
		if !httpguts.ValidHeaderFieldName(name) { // such as :protocol in an extended CONNECT, which GODEBUG can enable
			return []byte(malformedHead)
		}
		for _, value := range values {
			if name != "Host" {
				b = appendHeader(b, name, value)
			}
		}
	}

	if r.ContentLength < 0 {
		b = appendHeader(b, "Transfer-Encoding", "chunked")
	}
	if r.ContentLength != 0 && waitsForContinue(r) {
		b = appendHeader(b, "Expect", "100-continue")
	}
	return append(b, "\r\n"...)
}

func appendHeader(b []byte, name, value string) []byte {
	b = append(b, name...)
	b = append(b, ": "...)
	b = append(b, value...)
	return append(b, "\r\n"...)
}

// hasPlainLine reports whether the method and target would parse unchanged from an HTTP/1.1 request line.
func hasPlainLine(r *http.Request) bool {
	isToken := httpguts.ValidHeaderFieldName(r.Method)
	return isToken && !strings.ContainsAny(r.RequestURI, " \t")
}

// hasOneHost reports whether the Host header is absent or matches :authority.
func hasOneHost(r *http.Request) bool {
	hosts := r.Header["Host"]
	return len(hosts) == 0 || (len(hosts) == 1 && hosts[0] == r.Host)
}

// hasValidLength reports whether the Content-Length header is absent or matches the length that x/net enforces.
func hasValidLength(r *http.Request) bool {
	lengths := r.Header["Content-Length"]
	if len(lengths) == 0 {
		return true
	}

	length, err := strconv.ParseUint(lengths[0], 10, 63)
	return err == nil && len(lengths) == 1 && int64(length) == r.ContentLength
}

// waitsForContinue reports whether the client sent "Expect: 100-continue". With that header, the gateway admits the
// request before reading the body, and the first read makes x/net send 100 Continue.
//
// x/net strips the header and records it only in an unexported field. If a future version drops that field, this
// function will always return true. That is safe, but it costs an extra store call for each fenced request with a body.
func waitsForContinue(r *http.Request) bool {
	body := reflect.Indirect(reflect.ValueOf(r.Body))
	if body.Kind() != reflect.Struct {
		return true
	}

	field := body.FieldByName("needsContinue")
	return field.Kind() != reflect.Bool || field.Bool()
}
