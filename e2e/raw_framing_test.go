package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
)

func lengthOf(body string) string { return fmt.Sprintf("Content-Length: %d\r\n", len(body)) }

const chunkedHeader = "Transfer-Encoding: chunked\r\n"

// chunked returns a chunked body without the final empty line, so that trailers can follow.
func chunked(body string) string { return fmt.Sprintf("%x\r\n%s\r\n0\r\n", len(body), body) }

// readResponse reads one response with its body.
func readResponse(in *bufio.Reader, head bool) (*http.Response, []byte, error) {
	request := &http.Request{Method: http.MethodGet}
	if head {
		request.Method = http.MethodHead
	}
	r, err := http.ReadResponse(in, request)
	if err != nil {
		return nil, nil, err
	}
	defer r.Body.Close() //nolint:errcheck // read to its end
	body, err := io.ReadAll(r.Body)
	return r, body, err
}
