package proxy_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
)

// Not parallel: other tests would add to the heap.
func TestStreaming_LargeBodiesNeedLittleMemory(t *testing.T) {
	const size, maxGrowth = 64 << 20, 24 << 20
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			_, _ = io.WriteString(w, checksum(r.Body))
			return
		}
		if r.URL.Path == "/length" {
			w.Header().Set("Content-Length", fmt.Sprint(size))
		}
		_, _ = io.Copy(w, testData(size))
	})
	g := startGateway(t, upstream)
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	want := checksum(testData(size))
	for name, c := range map[string]struct {
		method, path string
		length       int64
	}{
		"upload of known length":     {http.MethodPost, "/", size},
		"upload of unknown length":   {http.MethodPost, "/", -1},
		"download of known length":   {http.MethodGet, "/length", 0},
		"download of unknown length": {http.MethodGet, "/", 0},
	} {
		t.Run(name, func(t *testing.T) {
			request, err := http.NewRequestWithContext(t.Context(), c.method, "http://"+g.addr+c.path, nil)
			if err != nil {
				t.Fatal(err)
			}
			if c.method == http.MethodPost {
				request.Body, request.ContentLength = io.NopCloser(testData(size)), c.length
			}
			heapGrowth := measureHeap(t)
			response, err := transport.RoundTrip(request)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close() //nolint:errcheck // the body is read in full
			var got string
			if c.method == http.MethodPost {
				text, _ := io.ReadAll(response.Body) // a failure would show up in the text
				got = string(text)
			} else {
				got = checksum(response.Body)
			}
			if got != want {
				t.Errorf("body checksum: got %s, want %s", got, want)
			}
			if growth := heapGrowth(); growth > maxGrowth {
				t.Errorf("the heap grew by %d MiB, want at most %d MiB", growth>>20, maxGrowth>>20)
			}
		})
	}
}

// testData returns a reader that yields size bytes without holding them all in memory.
func testData(size int64) io.Reader {
	block := make([]byte, 65_521) // a prime length, so a buffer never holds the same content twice
	_, _ = rand.NewChaCha8([32]byte{1}).Read(block)
	return io.LimitReader(&repeat{block: block}, size)
}

type repeat struct {
	block []byte
	next  int
}

func (r *repeat) Read(p []byte) (int, error) {
	n := copy(p, r.block[r.next:])
	r.next = (r.next + n) % len(r.block)
	return n, nil
}

func checksum(r io.Reader) string {
	sum := crc32.NewIEEE()
	n, err := io.Copy(sum, r)
	return fmt.Sprintf("%d bytes, %08x, %v", n, sum.Sum32(), err)
}

// measureHeap starts sampling the heap. The returned function stops sampling and returns the peak growth in bytes.
func measureHeap(t *testing.T) (growth func() uint64) {
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	runtime.GC()
	before := heap()
	highest := before
	ctx, stop := context.WithCancel(t.Context())
	var measuring sync.WaitGroup
	measuring.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			highest = max(highest, heap())
		}
	})
	return func() uint64 {
		stop()
		measuring.Wait()
		return highest - before
	}
}

func TestStreaming_EachPartArrivesImmediately(t *testing.T) {
	t.Parallel()
	for _, length := range []string{"", "100", "100000"} {
		for _, version := range []string{"1.1", "1.0"} {
			t.Run(fmt.Sprintf("length %q, HTTP/%s", length, version), func(t *testing.T) {
				events := make(chan string)
				upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
					if length != "" {
						w.Header().Set("Content-Length", length)
					}
					for {
						flush(w)
						select {
						case event := <-events:
							_, _ = io.WriteString(w, event)
						case <-r.Context().Done():
							return
						}
					}
				})
				client := startGateway(t, upstream).connect()
				client.write("GET / HTTP/" + version + "\r\nHost: x\r\n\r\n")
				response, err := http.ReadResponse(client.r, nil) // arrives before the first event
				if err != nil {
					t.Fatal(err)
				}
				for n := range 3 {
					event := fmt.Sprintf("data: %d\n\n", n)
					events <- event
					got := make([]byte, len(event))
					if _, err := io.ReadFull(response.Body, got); err != nil || string(got) != event {
						t.Fatalf("reading an event: got %q and error %v, want %q", got, err, event)
					}
				}
			})
		}
	}
}

func TestStreaming_RequestAndResponseOverlap(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex()
		flush(w)
		for body := bufio.NewReader(r.Body); ; flush(w) {
			line, err := body.ReadString('\n')
			if err != nil {
				return
			}
			_, _ = io.WriteString(w, strings.ToUpper(line))
		}
	})
	client := startGateway(t, upstream).streamingBodies().connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n")
	response, err := http.ReadResponse(client.r, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close() //nolint:errcheck // the body is read in full
	body := bufio.NewReader(response.Body)
	text := strings.Repeat("a", 999) + "\n" // shorter lines could fall below minRate on a busy machine
	for range 100 {
		client.write("3e8\r\n" + text + "\r\n")
		if line, err := body.ReadString('\n'); err != nil || line != strings.ToUpper(text) {
			t.Fatalf("reading the echo: got %q and error %v, want the line in uppercase", line, err)
		}
	}
	client.write("0\r\n\r\n")
	if rest, err := io.ReadAll(body); err != nil || len(rest) > 0 {
		t.Errorf("after the last chunk: got %q and error %v, want a clean end", rest, err)
	}
}

func TestStreaming_Sends100ContinueBeforeTheBody(t *testing.T) {
	t.Parallel()
	client := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) })).connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n")
	if head := readHead(client.r); !strings.HasPrefix(head, "HTTP/1.1 100 ") {
		t.Fatalf("before sending the body: got %q, want 100 Continue", head)
	}
	client.write("abc")
	if response := client.read(http.MethodPost); response.StatusCode != http.StatusOK || response.body != "abc" {
		t.Errorf("after sending the body: got status %d and body %q, want 200 and abc", response.StatusCode, response.body)
	}
}

func TestExpectContinue_RefusedBeforeTheBody(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("%s was forwarded", r.URL) })
	const expect = "Host: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n"
	g := startGateway(t, upstream)
	for request, want := range map[string]int{
		"POST / HTTP/1.1\r\nAuthorization: Bearer wrong\r\n": http.StatusUnauthorized,
		"POST /x/../locks/a HTTP/1.1\r\n":                    http.StatusNotFound,
	} {
		client := g.connect()
		client.write(request + expect + "\r\n")
		head := readHead(client.r)
		if !strings.HasPrefix(head, fmt.Sprintf("HTTP/1.1 %d ", want)) || !strings.Contains(head, "Connection: close\r\n") || strings.Count(head, protocol.HeaderRequestID) != 1 {
			t.Errorf("%q: got %q, want %d with Connection: close and one request ID", request, head, want)
		}
	}
}

func TestExpectContinue_RefusedChunkedUploadGetsNo100Continue(t *testing.T) {
	t.Parallel()
	client := startGateway(t, startUpstream(t, echo)).connect()
	client.write(requestText("POST /", "Authorization: Bearer wrong", "Expect: 100-continue", "Transfer-Encoding: chunked"))

	all, err := io.ReadAll(client.r)
	got := string(all)
	if err != nil || !strings.HasPrefix(got, "HTTP/1.1 401 ") || strings.Count(got, "HTTP/1.1 ") != 1 || !strings.Contains(got, "Connection: close\r\n") {
		t.Errorf("got %q and error %v, want only a 401 with Connection: close", got, err)
	}
}

// The race detector fails this test if the handler reads the body while the upload's goroutine is still reading it.
func TestStreaming_UpstreamFailureDuringChunkedUploadAnnouncesClose(t *testing.T) {
	t.Parallel()
	chunk := "1000\r\n" + strings.Repeat("a", 0x1000) + "\r\n"
	for want, serve := range map[int]func(net.Conn){
		http.StatusBadGateway:     func(conn net.Conn) { _, _ = io.CopyN(io.Discard, conn, 100_000) },
		http.StatusGatewayTimeout: func(net.Conn) { <-t.Context().Done() },
	} {
		client := startGateway(t, startRawUpstream(t, serve), func(s *configs.Settings) {
			if want == http.StatusGatewayTimeout {
				s.UpstreamTimeout = 100 * time.Millisecond
			}
		}).streamingBodies().connect()
		client.write(requestText("POST /", "Transfer-Encoding: chunked"))

		var sending sync.WaitGroup
		sending.Go(func() {
			for err := error(nil); err == nil; {
				_, err = io.WriteString(client, chunk)
			}
		})
		if got := client.read(http.MethodPost); got.StatusCode != want || !got.Close {
			t.Errorf("endless upload: got %d with Connection: close %t, want %d and true", got.StatusCode, got.Close, want)
		}
		_ = client.Close()
		sending.Wait()
	}
}

func TestStreaming_RefusedChunkedUploadAnnouncesClose(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		if _, _ = io.Copy(io.Discard, r.Body); r.URL.Path == "/crash" {
			panic(http.ErrAbortHandler)
		}
	})
	g := startGateway(t, upstream)
	g.proxy.SetLastPartTimeout(testTimeout)
	const wrongKey, chunked, chunks = "Authorization: Bearer wrong", "Transfer-Encoding: chunked", "3\r\nabc\r\n0\r\n\r\n"

	for name, test := range map[string]struct {
		request   string
		wantClose bool
	}{
		"refused, unfinished":   {requestText("POST /", wrongKey, chunked) + "3\r\nabc\r\n", true},
		"refused, malformed":    {requestText("POST /", wrongKey, chunked) + "x\r\n", true},
		"refused, finished":     {requestText("POST /", wrongKey, chunked) + chunks, false},
		"refused, known length": {requestText("POST /", wrongKey, "Content-Length: 3") + "abc", false},
		"forwarded":             {requestText("POST /", chunked) + chunks, false},
		"forwarded, and failed": {requestText("POST /crash", chunked) + chunks, false},
	} {
		client := g.connect()
		client.write(test.request)
		if isClosed := client.read(http.MethodPost).Close; isClosed != test.wantClose {
			t.Errorf("%s: got Connection: close %t, want %t", name, isClosed, test.wantClose)
		} else if !isClosed {
			time.Sleep(20 * time.Millisecond) // outlasts the deadline for the rest of the body
			if status := client.do(requestText("GET /")).StatusCode; status != http.StatusOK {
				t.Errorf("%s: the next request got %d, want 200", name, status)
			}
		}
	}
}

func TestStreaming_TruncatedUploadNeverLooksComplete(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"large":                 "Content-Length: 100000\r\n\r\n" + strings.Repeat("x", 50_000),
		"small":                 "Content-Length: 100\r\n\r\nabc",
		"within a chunk":        "Transfer-Encoding: chunked\r\n\r\nff\r\nabc",
		"between chunks":        "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n",
		"before the last CR LF": "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n",
		"chunk too long":        "Transfer-Encoding: chunked\r\n\r\n3\r\nabcdef\r\n0\r\n\r\n",
		"chunk without length":  "Transfer-Encoding: chunked\r\n\r\nzz\r\nabc\r\n0\r\n\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			upstream := startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
				if _, err := io.Copy(io.Discard, r.Body); err == nil {
					t.Error("the upstream received a complete body")
				}
			})
			client := startGateway(t, upstream).connect()
			client.write("POST / HTTP/1.1\r\nHost: x\r\n" + text)
			if half, ok := client.Conn.(*net.TCPConn); !ok || half.CloseWrite() != nil {
				t.Fatal("can't half-close the connection")
			}
			if response := client.read(http.MethodPost); response.StatusCode != http.StatusBadRequest {
				t.Errorf("truncated upload: got status %d and body %s, want 400", response.StatusCode, response.body)
			}
		})
	}
}

// The upstream responds and closes the connection before it has read the whole request.
func TestEarlyResponse_ReachesClientDuringUpload(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"with a length":  "Connection: close\r\nContent-Length: 2\r\n\r\nno",
		"chunked":        "Transfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n",
		"without a body": "Content-Length: 0\r\n\r\n",
		"large":          "Content-Length: 100000\r\n\r\n" + strings.Repeat("x", 100_000),
		"until closed":   "\r\nno",
	} {
		for _, upload := range []string{"Content-Length: 100000000", "Transfer-Encoding: chunked"} {
			t.Run(name+", "+upload, func(t *testing.T) {
				t.Parallel()
				g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
					r := bufio.NewReader(conn)
					readHead(r)
					_, _ = io.CopyN(io.Discard, r, 1000)
					_, _ = io.WriteString(conn, "HTTP/1.1 413 Content Too Large\r\n"+text)
					_, _ = io.CopyN(io.Discard, r, 50_000)
				})).streamingBodies()
				for range 3 {
					client := g.connect()
					client.write("POST / HTTP/1.1\r\nHost: x\r\n" + upload + "\r\n\r\n")
					go func() {
						for chunk := []byte("2000\r\n" + strings.Repeat("x", 0x2000) + "\r\n"); ; {
							if _, err := client.Write(chunk); err != nil {
								return
							}
						}
					}()
					if response := client.read(http.MethodPost); response.StatusCode != http.StatusRequestEntityTooLarge {
						t.Errorf("upload: got status %d, body %.100q and error %v, want 413", response.StatusCode, response.body, response.err)
					}
					_ = client.Close()
				}
			})
		}
	}
}

// Many clients read only after they have sent everything. They would lose the response if the
// gateway reset the connection meanwhile.
func TestEarlyResponse_ReachesClientsThatReadOnlyAfterSending(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusRequestEntityTooLarge) })
	g := startGateway(t, upstream)
	body := bytes.Repeat([]byte("x"), 8<<20)
	for authorization, want := range map[string]int{"": http.StatusRequestEntityTooLarge, "Authorization: Bearer wrong\r\n": http.StatusUnauthorized} {
		for range 5 {
			response := g.do(fmt.Sprintf("PUT / HTTP/1.1\r\nHost: x\r\n%sContent-Length: %d\r\n\r\n%s", authorization, len(body), body))
			if response.StatusCode != want {
				t.Errorf("upload with %q: got status %d, want %d", authorization, response.StatusCode, want)
			}
		}
	}
}

// The gateway has announced that it will close the connection, so it must. An unread pipelined request must not cause
// the client to lose the rest of the response.
func TestEarlyResponse_IsCompleteDespitePipelinedRequest(t *testing.T) {
	t.Parallel()
	half := strings.Repeat("x", 100_000)
	client := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		r := bufio.NewReader(conn)
		readHead(r)
		_, _ = fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", 2*len(half), half)
		_, _ = io.CopyN(io.Discard, r, int64(len(half)))
		_, _ = io.WriteString(conn, half)
	})).streamingBodies().connect()
	client.write(fmt.Sprintf("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", len(half), half[:len(half)/2]))
	if _, err := client.r.Peek(1); err != nil {
		t.Fatal(err)
	}
	client.write(half[len(half)/2:] + "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	time.Sleep(100 * time.Millisecond) // let the gateway send the rest and close the connection
	if response := client.read(http.MethodPost); len(response.body) != 2*len(half) || response.err != nil {
		t.Errorf("reading the response: got %d bytes and error %v, want %d bytes", len(response.body), response.err, 2*len(half))
	}
}
