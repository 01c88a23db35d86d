package assembly_test

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
)

// This file plays the clients and the API for the judge of end events.

type streamKind string

const (
	subscription streamKind = "subscription" // an event stream in response to a GET
	answer       streamKind = "answer"       // an event stream in response to a POST
	ndjson       streamKind = "NDJSON"
	download     streamKind = "download" // it has a Content-Length
	webSocket    streamKind = "WebSocket"
)

type fate string

const (
	apiFinishes  fate = "the API finishes it"
	apiBreaksOff fate = "the API breaks it off"
	clientLeaves fate = "the client leaves"
	clientCloses fate = "the client sends a close frame"
	keyIsRevoked fate = "its key is revoked"
	gatewayStops fate = "the gateway stops"
)

func (f fate) isByGateway() bool { return f == keyIsRevoked || f == gatewayStops }

func (f fate) ender() string {
	return map[fate]string{
		apiFinishes: "api", apiBreaksOff: "api", clientLeaves: "client", clientCloses: "client", keyIsRevoked: "policy", gatewayStops: "shutdown",
	}[f]
}

// pricing says how the API names a stream's cost.
type pricing string

const (
	fixedCost    pricing = "a fixed cost"
	numberLast   pricing = "a number at its end"
	tinyFirst    pricing = "a tiny number first"
	runningTotal pricing = "a running total"
)

// play is one stream. The API sends a first part, and then more parts. After those, the stream meets its fate.
type play struct {
	id      string
	kind    streamKind
	fate    fate
	pricing pricing
	pause   time.Duration // before the first part, and again after it
	parts   []string
	ending  string // what the API sends if it goes on to its end
	tokens  int    // the output of the whole stream

	hasLeft chan struct{} // closed when the client has left
	over    chan struct{} // closed when the client is done

	began         time.Time
	got, uploaded int64 // bytes, as the client counts them
	produced      atomic.Int64
}

func (p *play) String() string { return fmt.Sprintf("%s with %s, where %s", p.kind, p.pricing, p.fate) }

// drawPlays returns each kind of stream with each of its fates, once with a fixed cost, and once with a cost in its body.
func drawPlays(random *rand.Rand) (plays []*play) {
	for _, kind := range []streamKind{subscription, answer, ndjson, download, webSocket} {
		for _, fate := range []fate{apiFinishes, apiBreaksOff, clientLeaves, clientCloses, keyIsRevoked, gatewayStops} {
			isImpossible := (fate == clientCloses && kind != webSocket) || (fate == keyIsRevoked && kind == download)
			if !isImpossible {
				inBody := []pricing{numberLast, tinyFirst, runningTotal}[random.IntN(3)]
				if kind == answer && fate == apiBreaksOff { // so that every seed has an estimate about which status warns
					inBody = tinyFirst
				}
				plays = append(plays, drawPlay(random, kind, fate, fixedCost), drawPlay(random, kind, fate, inBody))
			}
		}
	}
	return plays
}

func drawPlay(random *rand.Rand, kind streamKind, fate fate, pricing pricing) *play {
	p := &play{
		id: uuid.NewString(), kind: kind, fate: fate, pricing: pricing,
		pause: time.Duration(110+random.IntN(100)) * time.Millisecond, tokens: 10 + random.IntN(4000),
		hasLeft: make(chan struct{}), over: make(chan struct{}),
	}

	for i := range 2 + random.IntN(6) {
		text := `{"text":"` + strings.Repeat("x", random.IntN(1<<random.IntN(16))) + `"`
		if pricing == runningTotal || (pricing == tinyFirst && i == 0) {
			text += fmt.Sprintf(`,"prompt":%d,"tokens":%d`, promptTokens, i+1)
		}
		p.parts = append(p.parts, p.frame(text+"}"))
	}
	p.ending = p.frame(fmt.Sprintf(`{"prompt":%d,"tokens":%d}`, promptTokens, p.tokens))
	return p
}

func (p *play) frame(text string) string {
	switch p.kind {
	case subscription, answer:
		return "data: " + text + "\n\n"
	case webSocket:
		return string([]byte{0x81, 126, byte(len(text) >> 8), byte(len(text))}) + text //nolint:gosec // it has under 64 KiB
	case ndjson, download:
	}
	return text + "\n"
}

// breaksOff reports whether the stream's end is a failure, and not one of the normal ways for its kind to end.
func (p *play) breaksOff() bool {
	switch {
	case p.kind == webSocket, p.fate == apiFinishes:
		return false
	case p.fate == clientLeaves:
		return p.kind == download
	}
	return p.fate == apiBreaksOff || p.kind != subscription
}

// reserved returns the cost of the stream's route.
func (p *play) reserved() int {
	if p.pricing == fixedCost {
		return 3
	}
	return 100
}

// cost returns what the stream should be billed.
func (p *play) cost() int {
	switch {
	case p.pricing == fixedCost, p.kind == webSocket:
		return p.reserved()
	case p.fate == apiFinishes, p.goesOnAlone():
		return costOf(p.tokens)
	case p.pricing == runningTotal:
		return costOf(len(p.parts))
	case p.pricing == tinyFirst && p.fate == apiBreaksOff:
		return costOf(1)
	}
	return p.reserved()
}

const promptTokens = 9

func costOf(tokens int) int { return promptTokens + 2*tokens }

// isEstimated reports whether the stream's bill has to say that it's an estimate.
func (p *play) isEstimated() bool {
	namesCostLast := p.kind != webSocket && (p.pricing == numberLast || p.pricing == tinyFirst)
	return namesCostLast && p.fate != apiFinishes && !p.goesOnAlone()
}

// goesOnAlone reports whether the API has to finish the stream after its client has left.
func (p *play) goesOnAlone() bool {
	return p.fate == clientLeaves && p.kind != webSocket && (p.pricing == numberLast || p.pricing == tinyFirst)
}

// Close frames with the code 1000. A client's has a mask.
const (
	apiCloseFrame    = "\x88\x02\x03\xe8"
	clientCloseFrame = "\x88\x82\x00\x00\x00\x00\x03\xe8"
	clientMessage    = "\x81\x82\x88\x88\x88\x88\x88\x00" // its mask and text look like a close frame
)

// run plays the client. It calls begun when it has all parts.
func (p *play) run(t *testing.T, addr, key string, begun func()) {
	defer close(p.over)
	p.began = time.Now()
	conn, body, err := p.open(t, addr, key)
	if err == nil {
		defer conn.Close() //nolint:errcheck // the gateway sees it
		p.got, err = io.CopyN(io.Discard, body, int64(len(strings.Join(p.parts, ""))))
	}
	begun()
	if err != nil {
		t.Errorf("%s: %v", p, err)
		return
	}

	if p.fate == clientLeaves {
		_ = conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a TCP connection
		_ = conn.Close()
		close(p.hasLeft)
		return
	}
	if p.fate == clientCloses {
		p.upload(conn, clientCloseFrame)
	}

	rest, err := io.Copy(io.Discard, body)
	p.got += rest
	if looksComplete := err == nil; p.kind != webSocket && looksComplete == p.breaksOff() {
		t.Errorf("%s: the body ended with the error %v; want one only if it broke off", p, err)
	}
}

func (p *play) upload(conn net.Conn, frame string) {
	n, _ := io.WriteString(conn, frame) // the judge compares what was written
	p.uploaded += int64(n)
}

func (p *play) open(t *testing.T, addr, key string) (net.Conn, io.Reader, error) {
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", addr)
	if err != nil {
		return nil, nil, err
	}
	_ = conn.SetDeadline(time.Now().Add(3 * time.Minute))

	method, path, upgrade := "GET", "/chat/stream", ""
	if p.kind == answer || p.kind == ndjson {
		method = "POST"
	}
	if p.pricing == fixedCost {
		path = "/stream"
	}
	if p.kind == webSocket {
		upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n"
	}
	fmt.Fprintf(conn, "%s %s HTTP/1.1\r\nHost: x\r\nUser-Agent: judge\r\nX-Request-Id: ticket-7\r\n"+
		"Authorization: Bearer %s\r\nX-Volcano-Request-Id: %s\r\n%s\r\n", method, path, key, p.id, upgrade)

	reader := bufio.NewReader(conn)
	response, err := http.ReadResponse(reader, nil)
	switch {
	case err != nil:
		return nil, nil, err
	case response.StatusCode == http.StatusSwitchingProtocols:
		p.upload(conn, clientMessage)
		return conn, reader, nil
	case response.StatusCode != http.StatusOK:
		return nil, nil, fmt.Errorf("the status is %d", response.StatusCode)
	}
	return conn, response.Body, nil
}

// playAPI returns the API, which finds each play by the request's id.
func playAPI(plays []*play) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		for _, p := range plays {
			switch {
			case p.id != r.Header.Get("X-Volcano-Request-Id"):
			case p.kind == webSocket:
				p.serveWebSocket(w)
			default:
				p.serve(w, r)
			}
		}
	}
}

// sendParts sends all parts, with the pauses.
func (p *play) sendParts(send func(string)) {
	for i, part := range p.parts {
		if i < 2 {
			time.Sleep(p.pause)
		}
		send(part)
	}
}

func (p *play) serve(w http.ResponseWriter, r *http.Request) {
	send := func(text string) {
		p.produced.Add(int64(len(text)))
		_, _ = io.WriteString(w, text)
		_ = http.NewResponseController(w).Flush()
	}

	w.Header().Set("X-Request-Id", "api-7")
	if p.kind == subscription || p.kind == answer {
		w.Header().Set("Content-Type", "text/event-stream")
	}
	if p.kind == download {
		w.Header().Set("Content-Length", strconv.Itoa(len(strings.Join(p.parts, "")+p.ending)))
	}
	send("")
	p.sendParts(send)

	switch {
	case p.fate == apiFinishes:
		time.Sleep(p.pause) // on a busy machine, the gateway may have seen the headers late
		send(p.ending)
	case p.fate == apiBreaksOff:
		panic(http.ErrAbortHandler)
	case p.goesOnAlone():
		<-p.hasLeft
		for _, half := range []string{p.ending[:len(p.ending)/2], p.ending[len(p.ending)/2:]} {
			time.Sleep(300 * time.Millisecond) // lets a gateway that stops reading too soon show it
			send(half)
		}
	default:
		<-r.Context().Done()
	}
}

func (p *play) serveWebSocket(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the client reports it
	}
	defer conn.Close() //nolint:errcheck // the gateway sees it

	send := func(text string) { _, _ = io.WriteString(conn, text) }
	send("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	_, _ = io.CopyN(io.Discard, conn, int64(len(clientMessage)))
	p.sendParts(send)

	switch p.fate {
	case apiFinishes:
		send(apiCloseFrame)
	case apiBreaksOff:
	case clientCloses: // as the protocol asks, the server is the first to close the connection
		_, _ = io.CopyN(io.Discard, conn, int64(len(clientCloseFrame)))
		send(apiCloseFrame)
	case clientLeaves, keyIsRevoked, gatewayStops:
		_, _ = io.Copy(io.Discard, conn)
	}
}
