package proxy

import (
	"errors"
	"strings"
	"testing"
)

func TestResponse_ParseErrorExplainsWithoutQuotingValues(t *testing.T) {
	const (
		ok      = "HTTP/1.1 200 OK\r\n"
		chunked = "Transfer-Encoding: chunked\r\n"
	)
	for head, want := range map[string]string{
		"secret\r\n":                                      "doesn't begin with HTTP/1.1",
		"HTTP/1.1 secret\r\n":                             "status code",
		"HTTP/1.1 200 secret\x01\r\n":                     "reason phrase",
		ok + "secret\r\n":                                 "is missing its name or colon",
		ok + "X: a\r\n secret\r\n":                        "folded",
		ok + "a secret: b\r\n":                            "header name",
		ok + "Set-Cookie: secret\x01\r\n":                 "value of Set-Cookie",
		ok + "Content-Length: secret\r\n":                 "Content-Length isn't",
		ok + "Content-Length: 1\r\nContent-Length: 2\r\n": "Content-Length is repeated",
		ok + chunked + chunked:                            "Transfer-Encoding is repeated",
		ok + "Transfer-Encoding: secret\r\n":              "other than chunked",
		ok + chunked + "Content-Length: 1\r\n":            "both Content-Length and Transfer-Encoding",
		"HTTP/1.0 200 OK\r\n" + chunked:                   "HTTP/1.0 doesn't allow",
	} {
		_, err := parseResponse([]byte(head+"\r\n"), nil)
		if !errors.Is(err, errInvalidResponse) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got the error %q, want one with %q and without the secret", head, err, want)
		}
	}
}
