// Package h2test provides an HTTP/2 client that lets tests send individual frames, including ones a real client wouldn't.
package h2test

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	maxWait   = 30 * time.Second // generous: it only matters when a test fails
	maxFrame  = 16 << 10
	maxWindow = 1 << 30
)

// NoWindow sets the initial flow-control window to zero, simulating a client that doesn't read response bodies.
var NoWindow = http2.Setting{ID: http2.SettingInitialWindowSize}

// Client is a single HTTP/2 connection. It ignores write errors and the server's flow control. Only one goroutine may
// send at a time.
type Client struct {
	net.Conn

	t       testing.TB
	nextID  uint32
	encoded bytes.Buffer
	encoder *hpack.Encoder

	sending sync.Mutex
	framer  *http2.Framer

	mu      sync.Mutex
	state   State
	changed chan struct{}
}

// State is what a client has received.
type State struct {
	Settings  map[http2.SettingID]uint32
	Responses map[uint32]*Response
	HasGoAway bool
	IsClosed  bool

	LastStreams []uint32 // last stream ID from each GOAWAY frame

	pongs int
}

// Response holds the data received on a stream so far.
type Response struct {
	Interim         []int // 1xx statuses received before the final one
	Status          int
	Header, Trailer http.Header
	Body            string
	IsComplete      bool
	IsReset         bool // true if the stream was reset before the end of the response
	IsCutOff        bool // true if the stream was reset after the response, cutting off the request body
}

// New starts an HTTP/2 session on conn and closes conn when the test ends.
func New(t testing.TB, conn net.Conn, settings ...http2.Setting) *Client {
	c := &Client{Conn: conn, t: t, nextID: 1, framer: http2.NewFramer(conn, conn), changed: make(chan struct{}, 1)}
	c.state = State{Settings: map[http2.SettingID]uint32{}, Responses: map[uint32]*Response{}}
	c.encoder = hpack.NewEncoder(&c.encoded)
	c.framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	t.Cleanup(func() { _ = conn.Close() })

	if len(settings) == 0 {
		settings = []http2.Setting{{ID: http2.SettingInitialWindowSize, Val: maxWindow}}
	}

	c.sending.Lock()
	defer c.sending.Unlock()
	go c.receive()
	_, _ = io.WriteString(conn, http2.ClientPreface)
	_ = c.framer.WriteSettings(settings...)
	_ = c.framer.WriteWindowUpdate(0, maxWindow)
	return c
}

// Head returns a request's header fields as alternating names and values.
func Head(method, path string, headers ...string) []string {
	return append([]string{":method", method, ":scheme", "http", ":authority", "api.example", ":path", path}, headers...)
}

// Get sends a complete GET request and returns its stream ID.
func (c *Client) Get(path string, headers ...string) uint32 {
	return c.Open(Head(http.MethodGet, path, headers...), true)
}

// Post sends the headers of a POST request and returns its stream ID. If length is negative, Content-Length is omitted.
func (c *Client) Post(path string, length int, headers ...string) uint32 {
	if length >= 0 {
		headers = append(headers, "content-length", strconv.Itoa(length))
	}
	return c.Open(Head(http.MethodPost, path, headers...), false)
}

// Open opens a stream with the given header fields and returns its ID.
func (c *Client) Open(fields []string, isLast bool) uint32 {
	id := c.nextID
	c.nextID += 2

	c.mu.Lock()
	c.state.Responses[id] = &Response{}
	c.mu.Unlock()

	c.SendFields(id, fields, isLast)
	return id
}

// SendFields sends headers or trailers.
func (c *Client) SendFields(id uint32, fields []string, isLast bool) {
	c.encoded.Reset()
	for field := range slices.Chunk(fields, 2) {
		_ = c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}

	c.sending.Lock()
	defer c.sending.Unlock()
	first := c.encoded.Next(maxFrame)
	_ = c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: first, EndStream: isLast, EndHeaders: c.encoded.Len() == 0})
	for c.encoded.Len() > 0 {
		next := c.encoded.Next(maxFrame)
		_ = c.framer.WriteContinuation(id, c.encoded.Len() == 0, next)
	}
}

// Send sends part of a request body.
func (c *Client) Send(id uint32, data string, isLast bool) {
	c.sending.Lock()
	defer c.sending.Unlock()
	for ; len(data) > maxFrame; data = data[maxFrame:] {
		_ = c.framer.WriteData(id, false, []byte(data[:maxFrame]))
	}
	_ = c.framer.WriteData(id, isLast, []byte(data))
}

// Reset cancels a request.
func (c *Client) Reset(id uint32) {
	c.sending.Lock()
	defer c.sending.Unlock()
	_ = c.framer.WriteRSTStream(id, http2.ErrCodeCancel)
}

// AddWindow increases a stream's flow-control window so that the server can send more of the response.
func (c *Client) AddWindow(id, bytes uint32) {
	c.sending.Lock()
	defer c.sending.Unlock()
	_ = c.framer.WriteWindowUpdate(id, bytes)
}

// Sync waits until the server has read every frame sent so far or has closed the connection. It reports whether a
// GOAWAY frame arrived by then.
func (c *Client) Sync() (hasGoAway bool) {
	c.t.Helper()
	before := 0
	c.Until("nothing", func(s State) bool { before = s.pongs; return true })

	c.sending.Lock()
	_ = c.framer.WritePing(false, [8]byte{})
	c.sending.Unlock()

	c.Until("the server answers a PING", func(s State) bool {
		hasGoAway = s.HasGoAway
		return s.pongs > before || s.IsClosed
	})
	return hasGoAway
}

// Await waits for the stream or the connection to end and returns the response.
func (c *Client) Await(id uint32) Response {
	c.t.Helper()
	return c.AwaitPart(id, func(Response) bool { return false })
}

// AwaitPart is like Await, but returns early once the partial response satisfies isEnough.
func (c *Client) AwaitPart(id uint32, isEnough func(Response) bool) (r Response) {
	c.t.Helper()
	c.Until("stream "+strconv.Itoa(int(id))+" gets its response", func(s State) bool {
		r = *s.Responses[id]
		return r.IsComplete || r.IsReset || s.IsClosed || isEnough(r)
	})
	return r
}

// Until waits until the condition function returns true. That function must not retain the State it receives.
func (c *Client) Until(what string, holds func(State) bool) {
	c.t.Helper()
	for timeout := time.After(maxWait); ; {
		c.mu.Lock()
		isOver := holds(c.state)
		c.mu.Unlock()
		if isOver {
			return
		}

		select {
		case <-c.changed:
		case <-timeout:
			c.t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func (c *Client) receive() {
	for isOpen := true; isOpen; {
		frame, err := c.framer.ReadFrame()
		isOpen = err == nil

		c.mu.Lock()
		c.state.IsClosed = !isOpen
		if isOpen {
			c.record(frame)
		}
		c.mu.Unlock()

		select {
		case c.changed <- struct{}{}:
		default:
		}
	}
}

func (c *Client) record(frame http2.Frame) {
	r := c.state.Responses[frame.Header().StreamID]
	switch f := frame.(type) {
	case *http2.SettingsFrame:
		for i := range f.NumSettings() {
			c.state.Settings[f.Setting(i).ID] = f.Setting(i).Val
		}
	case *http2.PingFrame:
		c.state.pongs++
	case *http2.GoAwayFrame:
		c.state.HasGoAway = true
		c.state.LastStreams = append(c.state.LastStreams, f.LastStreamID)
	case *http2.RSTStreamFrame:
		r.IsReset = !r.IsComplete
		r.IsCutOff = r.IsComplete
	case *http2.DataFrame:
		r.Body += string(f.Data())
		r.IsComplete = f.StreamEnded()
	case *http2.MetaHeadersFrame:
		r.recordFields(f)
	}
}

func (r *Response) recordFields(f *http2.MetaHeadersFrame) {
	fields := http.Header{}
	for _, field := range f.RegularFields() {
		fields.Add(field.Name, field.Value)
	}

	r.IsComplete = f.StreamEnded()
	switch status, _ := strconv.Atoi(f.PseudoValue("status")); {
	case status == 0:
		r.Trailer = fields
	case status < http.StatusOK:
		r.Interim = append(r.Interim, status)
	default:
		r.Status = status
		r.Header = fields
	}
}
