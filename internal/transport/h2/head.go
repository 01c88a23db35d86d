package h2

import (
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// malformedHead stands for a request that has no faithful translation. The server refuses it with 400 and audits it, like
// any request that it can't parse.
const malformedHead = "malformed\r\n\r\n"

// head returns a request's line and headers in HTTP/1.1. x/net has checked the bytes of the target and of all fields, has
// refused hop-by-hop headers, and has joined the cookies. The request's :scheme is ignored, because any client can choose it.
func head(r *http.Request) []byte {
	if !hasPlainLine(r) || !hasOneHost(r) || !hasValidLength(r) {
		return []byte(malformedHead)
	}

	const usualSize = 512
	b := make([]byte, 0, usualSize)
	b = append(b, r.Method+" "+r.RequestURI+" HTTP/1.1\r\n"...)
	b = appendHeader(b, "Host", r.Host)
	for name, values := range r.Header {
		if !httpguts.ValidHeaderFieldName(name) { // like the :protocol of an extended CONNECT, which GODEBUG can turn on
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

// hasPlainLine reports whether the method and the target would be read as the same two words in HTTP/1.1.
func hasPlainLine(r *http.Request) bool {
	isToken := httpguts.ValidHeaderFieldName(r.Method)
	return isToken && !strings.ContainsAny(r.RequestURI, " \t")
}

// hasOneHost reports whether a Host header, if there is one, agrees with :authority.
func hasOneHost(r *http.Request) bool {
	hosts := r.Header["Host"]
	return len(hosts) == 0 || (len(hosts) == 1 && hosts[0] == r.Host)
}

// hasValidLength reports whether a Content-Length header, if there is one, is the length that x/net enforces.
func hasValidLength(r *http.Request) bool {
	lengths := r.Header["Content-Length"]
	if len(lengths) == 0 {
		return true
	}

	length, err := strconv.ParseUint(lengths[0], 10, 63)
	return err == nil && len(lengths) == 1 && int64(length) == r.ContentLength
}

// waitsForContinue reports whether the client has sent "Expect: 100-continue". With that header, the server admits a request
// before it reads the body, and that first read is what makes x/net send 100 Continue.
//
// x/net removes the header, and remembers it only in a private field. If a later version lacks that field, all requests
// with a body are admitted first. That is safe, but costs a fenced request one more call to the store.
func waitsForContinue(r *http.Request) bool {
	body := reflect.Indirect(reflect.ValueOf(r.Body))
	if body.Kind() != reflect.Struct {
		return true
	}

	field := body.FieldByName("needsContinue")
	return field.Kind() != reflect.Bool || field.Bool()
}
