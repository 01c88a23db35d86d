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

// This file simulates the clients and the API for the end event checker.

type streamKind string

const (
	subscription streamKind = "subscription"  // an event stream in response to a GET
	postResponse streamKind = "POST response" // an event stream in response to a POST
	ndjson       streamKind = "NDJSON"
	download     streamKind = "download" // it has a Content-Length
	webSocket    streamKind = "WebSocket"
)

type outcome string

const (
	apiFinishes       outcome = "the API finishes it"
	apiBreaksOff      outcome = "the API breaks it off"
	clientDisconnects outcome = "the client disconnects"
	clientCloses      outcome = "the client sends a close frame"
	keyIsRevoked      outcome = "its key is revoked"
	gatewayStops      outcome = "the gateway stops"
)

func (o outcome) isByGateway() bool { return o == keyIsRevoked || o == gatewayStops }

func (o outcome) endedBy() string {
	return map[outcome]string{
		apiFinishes: "api", apiBreaksOff: "api", clientDisconnects: "client", clientCloses: "client", keyIsRevoked: "policy", gatewayStops: "shutdown",
	}[o]
}

// pricing is the way the API reports a stream's cost.
type pricing string

const (
	fixedCost    pricing = "a fixed cost"
	numberLast   pricing = "a number at its end"
	tinyFirst    pricing = "a tiny number first"
	runningTotal pricing = "a running total"
)

// streamScenario describes one stream. The API sends all the parts, and then the stream ends as its outcome specifies.
type streamScenario struct {
	id      string
	kind    streamKind
	outcome outcome
	pricing pricing
	pause   time.Duration // before the first part, and again after it
	parts   []string
	ending  string // the final part, sent only if the API runs to completion
	tokens  int    // output tokens for the whole stream

	disconnected chan struct{} // closed when the client has disconnected
	over         chan struct{} // closed when the client is done

	began         time.Time
	got, uploaded int64 // bytes, as the client counts them
	produced      atomic.Int64
}

func (s *streamScenario) String() string {
	return fmt.Sprintf("%s with %s, where %s", s.kind, s.pricing, s.outcome)
}

// randomScenarios returns two scenarios for each possible combination of kind and outcome: one with a fixed cost
// and one with the cost in the body.
func randomScenarios(random *rand.Rand) (scenarios []*streamScenario) {
	for _, kind := range []streamKind{subscription, postResponse, ndjson, download, webSocket} {
		for _, outcome := range []outcome{apiFinishes, apiBreaksOff, clientDisconnects, clientCloses, keyIsRevoked, gatewayStops} {
			isImpossible := (outcome == clientCloses && kind != webSocket) || (outcome == keyIsRevoked && kind == download)
			if !isImpossible {
				inBody := []pricing{numberLast, tinyFirst, runningTotal}[random.IntN(3)]
				if kind == postResponse && outcome == apiBreaksOff { // ensures that every seed produces a status warning about an estimate
					inBody = tinyFirst
				}
				scenarios = append(scenarios, randomScenario(random, kind, outcome, fixedCost), randomScenario(random, kind, outcome, inBody))
			}
		}
	}
	return scenarios
}

func randomScenario(random *rand.Rand, kind streamKind, outcome outcome, pricing pricing) *streamScenario {
	s := &streamScenario{
		id: uuid.NewString(), kind: kind, outcome: outcome, pricing: pricing,
		pause: time.Duration(110+random.IntN(100)) * time.Millisecond, tokens: 10 + random.IntN(4000),
		disconnected: make(chan struct{}), over: make(chan struct{}),
	}

	for i := range 2 + random.IntN(6) {
		text := `{"text":"` + strings.Repeat("x", random.IntN(1<<random.IntN(16))) + `"`
		if pricing == runningTotal || (pricing == tinyFirst && i == 0) {
			text += fmt.Sprintf(`,"prompt":%d,"tokens":%d`, promptTokens, i+1)
		}
		s.parts = append(s.parts, s.frame(text+"}"))
	}
	s.ending = s.frame(fmt.Sprintf(`{"prompt":%d,"tokens":%d}`, promptTokens, s.tokens))
	return s
}

func (s *streamScenario) frame(text string) string {
	switch s.kind {
	case subscription, postResponse:
		return "data: " + text + "\n\n"
	case webSocket:
		return string([]byte{0x81, 126, byte(len(text) >> 8), byte(len(text))}) + text //nolint:gosec // the text is under 64 KiB
	case ndjson, download:
	}
	return text + "\n"
}

// breaksOff reports whether the stream ends in a failure rather than in a way that is normal for its kind.
func (s *streamScenario) breaksOff() bool {
	switch {
	case s.kind == webSocket, s.outcome == apiFinishes:
		return false
	case s.outcome == clientDisconnects:
		return s.kind == download
	}
	return s.outcome == apiBreaksOff || s.kind != subscription
}

// reserved returns the cost of the stream's route.
func (s *streamScenario) reserved() int {
	if s.pricing == fixedCost {
		return 3
	}
	return 100
}

// cost returns what the stream should be billed.
func (s *streamScenario) cost() int {
	switch {
	case s.pricing == fixedCost, s.kind == webSocket:
		return s.reserved()
	case s.outcome == apiFinishes, s.continuesAfterDisconnect():
		return costOf(s.tokens)
	case s.pricing == runningTotal:
		return costOf(len(s.parts))
	case s.pricing == tinyFirst && s.outcome == apiBreaksOff:
		return costOf(1)
	}
	return s.reserved()
}

const promptTokens = 9

func costOf(tokens int) int { return promptTokens + 2*tokens }

// isEstimated reports whether the stream's cost must be marked as an estimate.
func (s *streamScenario) isEstimated() bool {
	reportsCostLast := s.kind != webSocket && (s.pricing == numberLast || s.pricing == tinyFirst)
	return reportsCostLast && s.outcome != apiFinishes && !s.continuesAfterDisconnect()
}

// continuesAfterDisconnect reports whether the API must finish the stream after its client disconnects.
func (s *streamScenario) continuesAfterDisconnect() bool {
	return s.outcome == clientDisconnects && s.kind != webSocket && (s.pricing == numberLast || s.pricing == tinyFirst)
}

// Close frames with the code 1000. Frames from a client are masked.
const (
	apiCloseFrame    = "\x88\x02\x03\xe8"
	clientCloseFrame = "\x88\x82\x00\x00\x00\x00\x03\xe8"
	clientMessage    = "\x81\x82\x88\x88\x88\x88\x88\x00" // its mask and text look like a close frame
)

// run acts as the client. It calls begun once it has received all the parts.
func (s *streamScenario) run(t *testing.T, addr, key string, begun func()) {
	defer close(s.over)
	s.began = time.Now()
	conn, body, err := s.open(t, addr, key)
	if err == nil {
		defer conn.Close() //nolint:errcheck // the gateway sees it
		s.got, err = io.CopyN(io.Discard, body, int64(len(strings.Join(s.parts, ""))))
	}
	begun()
	if err != nil {
		t.Errorf("%s: opening the stream and reading its parts: %v", s, err)
		return
	}

	if s.outcome == clientDisconnects {
		_ = conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a TCP connection
		_ = conn.Close()
		close(s.disconnected)
		return
	}
	if s.outcome == clientCloses {
		s.upload(conn, clientCloseFrame)
	}

	rest, err := io.Copy(io.Discard, body)
	s.got += rest
	if looksComplete := err == nil; s.kind != webSocket && looksComplete == s.breaksOff() {
		t.Errorf("%s: the body ended with the error %v; want one only if it broke off", s, err)
	}
}

func (s *streamScenario) upload(conn net.Conn, frame string) {
	n, _ := io.WriteString(conn, frame) // the checker compares the byte count
	s.uploaded += int64(n)
}

func (s *streamScenario) open(t *testing.T, addr, key string) (net.Conn, io.Reader, error) {
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", addr)
	if err != nil {
		return nil, nil, err
	}
	_ = conn.SetDeadline(time.Now().Add(3 * time.Minute))

	method, path, upgrade := "GET", "/chat/stream", ""
	if s.kind == postResponse || s.kind == ndjson {
		method = "POST"
	}
	if s.pricing == fixedCost {
		path = "/stream"
	}
	if s.kind == webSocket {
		upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\n"
	}
	fmt.Fprintf(conn, "%s %s HTTP/1.1\r\nHost: x\r\nUser-Agent: checker\r\nX-Request-Id: ticket-7\r\n"+
		"Authorization: Bearer %s\r\nX-Volcano-Request-Id: %s\r\n%s\r\n", method, path, key, s.id, upgrade)

	reader := bufio.NewReader(conn)
	response, err := http.ReadResponse(reader, nil)
	switch {
	case err != nil:
		return nil, nil, err
	case response.StatusCode == http.StatusSwitchingProtocols:
		s.upload(conn, clientMessage)
		return conn, reader, nil
	case response.StatusCode != http.StatusOK:
		return nil, nil, fmt.Errorf("the status is %d", response.StatusCode)
	}
	return conn, response.Body, nil
}

// scenarioAPI returns the API's handler, which looks up each scenario by request ID.
func scenarioAPI(scenarios []*streamScenario) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		for _, s := range scenarios {
			switch {
			case s.id != r.Header.Get("X-Volcano-Request-Id"):
			case s.kind == webSocket:
				s.serveWebSocket(w)
			default:
				s.serve(w, r)
			}
		}
	}
}

// sendParts sends all the parts, pausing before each of the first two.
func (s *streamScenario) sendParts(send func(string)) {
	for i, part := range s.parts {
		if i < 2 {
			time.Sleep(s.pause)
		}
		send(part)
	}
}

func (s *streamScenario) serve(w http.ResponseWriter, r *http.Request) {
	send := func(text string) {
		s.produced.Add(int64(len(text)))
		_, _ = io.WriteString(w, text)
		_ = http.NewResponseController(w).Flush()
	}

	w.Header().Set("X-Request-Id", "api-7")
	if s.kind == subscription || s.kind == postResponse {
		w.Header().Set("Content-Type", "text/event-stream")
	}
	if s.kind == download {
		w.Header().Set("Content-Length", strconv.Itoa(len(strings.Join(s.parts, "")+s.ending)))
	}
	send("")
	s.sendParts(send)

	switch {
	case s.outcome == apiFinishes:
		time.Sleep(s.pause) // on a busy machine, the gateway may have seen the headers late
		send(s.ending)
	case s.outcome == apiBreaksOff:
		panic(http.ErrAbortHandler)
	case s.continuesAfterDisconnect():
		<-s.disconnected
		for _, half := range []string{s.ending[:len(s.ending)/2], s.ending[len(s.ending)/2:]} {
			time.Sleep(300 * time.Millisecond) // long enough to expose a gateway that stops reading too soon
			send(half)
		}
	default:
		<-r.Context().Done()
	}
}

func (s *streamScenario) serveWebSocket(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the client reports it
	}
	defer conn.Close() //nolint:errcheck // the gateway sees it

	send := func(text string) { _, _ = io.WriteString(conn, text) }
	send("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	_, _ = io.CopyN(io.Discard, conn, int64(len(clientMessage)))
	s.sendParts(send)

	switch s.outcome {
	case apiFinishes:
		send(apiCloseFrame)
	case apiBreaksOff:
	case clientCloses: // the protocol has the server close the connection first
		_, _ = io.CopyN(io.Discard, conn, int64(len(clientCloseFrame)))
		send(apiCloseFrame)
	case clientDisconnects, keyIsRevoked, gatewayStops:
		_, _ = io.Copy(io.Discard, conn)
	}
}
