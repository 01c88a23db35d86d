package hooks

import (
	"bytes"
	"crypto/tls"
	"errors"
	"iter"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// Head is the part of a request that hooks can see. It may share the request's memory, because hooks receive a copy.
type Head struct {
	Method  string
	Target  []byte // path and query, as sent
	Host    []byte
	Headers []byte // lines like "Name: value\r\n"
	Length  int    // body length in bytes; 0 if there is no body, -1 if chunked

	Client  netip.Addr
	IsHTTPS bool
}

// newCall returns a call that holds a copy of head and has no hooks yet. It inherits the locals and response headers
// from the FindCredential call, if there was one.
func (r *Request) newCall(head *Head) *call {
	k := &call{set: r.set, method: head.Method}
	k.conn.client = net.TCPAddr{IP: head.Client.AsSlice()}
	if head.IsHTTPS {
		k.copy.Init2(secureConn{&k.conn}, nil, false)
	} else {
		k.copy.Init2(&k.conn, nil, false)
	}

	request := &k.copy.Request
	copyTarget(request, head)
	request.SetBodyStream(&k.body, head.Length)
	if head.Length == 0 {
		request.Header.Del(fasthttp.HeaderContentLength)
	}
	r.set.copyHeaders(&request.Header, head.Headers)

	response := &k.copy.Response.Header
	response.SetNoDefaultContentType(true)
	response.SetStatusCode(noStatus)
	for _, h := range r.response {
		response.AddBytesKV(h.Name, h.Value)
	}

	if r.credentialCtx != nil {
		r.credentialCtx.VisitUserValuesAll(func(key, value any) {
			if !r.credentialResult.CookiesWithheld || !isSessionLocal(key) { // don't pass on a session created without cookies: it would replace the real one
				k.copy.SetUserValue(key, value)
			}
		})
	}
	k.copy.SetUserValue(callKey{}, k)
	return k
}

func copyTarget(to *fasthttp.Request, head *Head) {
	to.Header.SetMethod(head.Method)
	to.Header.SetHostBytes(head.Host)
	to.Header.SetRequestURIBytes(head.Target)

	// fasthttp can't parse every host that the gateway accepts. If parsing fails, set the URI's parts directly so that
	// hooks still see the path and query.
	uri := to.URI()
	path, query, _ := bytes.Cut(head.Target, []byte("?"))
	if !bytes.Equal(uri.PathOriginal(), path) || !bytes.Equal(uri.QueryString(), query) {
		uri.SetHostBytes(head.Host)
		uri.SetPathBytes(path)
		uri.SetQueryStringBytes(query)
	}
	if head.IsHTTPS {
		uri.SetScheme("https")
	}
}

// copyHeaders copies the client's header lines to the request that hooks see. It arranges them so that when a hook sets
// or deletes a header, none of the client's values for that header remain.
func (s *Set) copyHeaders(to *fasthttp.RequestHeader, lines []byte) {
	var buffer [64]byte
	var misspelled [][]byte
	for name, value := range headersIn(lines) {
		// A hook's call to Set would replace only the first occurrence of a repeated header, so merge the occurrences
		// into one line. fasthttp already does this for cookies.
		normalized := clientconn.NormalizeHeader(buffer[:0], name)
		_, isSettable := s.headers[string(normalized)]
		if string(normalized) == "cookie" {
			value = parsableCookies(value)
		} else if isSettable && len(to.PeekAll(string(name))) > 0 {
			to.SetBytesKV(name, slices.Concat(to.PeekBytes(name), []byte(", "), value))
			continue
		}

		to.AddBytesKV(name, value)
		if bytes.ContainsFunc(name, isOddPunctuation) {
			misspelled = append(misspelled, name)
		}
	}

	// Many servers treat X_Debug as X-Debug, so a hook that deletes X-Debug must remove both. But if the client sent
	// only X_Debug, deleting X-Debug would change nothing and go undetected. Add an X-Debug placeholder for the hook to
	// delete. Leave it empty, or a hook might mistake the client's value for one set by a trusted proxy.
	for _, name := range misspelled {
		if usual := string(bytes.Map(dashForPunctuation, name)); len(to.PeekAll(usual)) == 0 {
			to.Add(usual, "")
		}
	}
	addCookiePlaceholders(to, lines)
}

func isOddPunctuation(c rune) bool {
	isLetter := 'a' <= c|0x20 && c|0x20 <= 'z' // c|0x20 lowercases an ASCII letter
	return !isLetter && c != '-' && (c < '0' || c > '9')
}

func dashForPunctuation(c rune) rune {
	if isOddPunctuation(c) {
		return '-'
	}
	return c
}

// headersIn returns the names and values in lines like "Name: value\r\n".
func headersIn(lines []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for line := range bytes.Lines(lines) {
			name, value, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\r\n")), []byte(": "))
			if !yield(name, value) {
				return
			}
		}
	}
}

var errHeadOnly = errors.New("hooks can't read the request body")

// absentBody stands in for the request body and records whether a hook tried to read it.
type absentBody struct{ wasRead bool }

func (b *absentBody) Read([]byte) (int, error) {
	b.wasRead = true
	return 0, errHeadOnly
}

// deadConn stands in for the client connection. With the real one, a hook that outlives its request could write into
// the next response.
type deadConn struct{ client net.TCPAddr }

func (c *deadConn) RemoteAddr() net.Addr           { return &c.client }
func (*deadConn) LocalAddr() net.Addr              { return &net.TCPAddr{IP: net.IPv4zero} }
func (*deadConn) Read([]byte) (int, error)         { return 0, errHeadOnly }
func (*deadConn) Write([]byte) (int, error)        { return 0, errHeadOnly }
func (*deadConn) Close() error                     { return errHeadOnly }
func (*deadConn) SetDeadline(time.Time) error      { return errHeadOnly }
func (*deadConn) SetReadDeadline(time.Time) error  { return errHeadOnly }
func (*deadConn) SetWriteDeadline(time.Time) error { return errHeadOnly }

// secureConn adds the methods that fasthttp uses to detect TLS, so that c.Protocol() returns "https".
type secureConn struct{ *deadConn }

func (secureConn) Handshake() error                     { return nil }
func (secureConn) ConnectionState() tls.ConnectionState { return tls.ConnectionState{} }
