package faults

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/e2e/internal/history"
)

// worker acquires a job's lock and writes to that job.
type worker struct {
	behavior
	upload
	gateway int
}

func (w worker) String() string {
	return fmt.Sprintf("a worker that %s, with %s at gateway %d", w.action, w.shape, w.gateway)
}

// behavior is what a worker does before and during its write. Each hook reports whether it succeeded.
type behavior struct {
	action      string
	omitsHeader bool
	before      func(*fencedRound, *write) bool // runs before the first byte
	during      func(*fencedRound, *write) bool // runs before the upload's last bytes
	want        standing                        // the standing that this behavior should produce
}

var (
	holds        = behavior{action: "holds its lock", want: held}
	losesGateway = behavior{action: "loses its gateway during the upload", during: killGateway, want: unclear}

	behaviors = []behavior{
		holds,
		{action: "renews during an upload that outlasts its TTL", during: renewPastTTL, want: held},
		{action: "omits the header", omitsHeader: true, want: unfenced},
		{action: "freezes before the upload until its lease expires", before: freezeUntilExpiry, want: expired},
		{action: "freezes during the upload until its lease expires", during: freezeUntilExpiry, want: expired},
		{action: "freezes before the upload until a takeover", before: freezeUntilTakeover, want: expired},
		{action: "freezes during the upload until a takeover", during: freezeUntilTakeover, want: expired},
	}
)

// upload is the shape of a request body.
type upload struct {
	shape      string
	size       int
	tail       int // number of trailing request bytes to hold back
	isChunked  bool
	isBuffered bool // true if the gateway reads the whole body before it contacts the API
}

var (
	chunkedUpload = upload{shape: "a chunked body", size: 64 << 10, tail: 32 << 10, isChunked: true}

	uploads = []upload{
		{shape: "a small Content-Length body", size: 100, tail: 50, isBuffered: true},
		{shape: "a buffered chunked body", size: 64 << 10, tail: 32 << 10, isChunked: true, isBuffered: true},
		{shape: "a large Content-Length body", size: 64 << 10, tail: 1},
		chunkedUpload,
		{shape: "a chunked body whose terminator comes last", size: 64 << 10, tail: len("0\r\n\r\n"), isChunked: true},
	}
)

// write is a worker's record of one request to the API. Times are relative to the start of the round.
type write struct {
	worker
	id      string
	owner   client
	lease   history.Lease // the lease from the acquire response
	expires time.Duration // the latest expiry reported to the worker
	renewed bool          // true if a renewal was sent, so the lease may end later than expires

	began   time.Duration
	resumed time.Duration // just before the last bytes were sent
	ended   time.Duration

	status   int    // 0 if there was no response
	response string // the body or the error
}

// standing classifies a write by what its record proves about its lease.
type standing string

const (
	unfenced standing = "without the header"
	expired  standing = "finished after the expiry"
	held     standing = "within the lease"
	unclear  standing = "interrupted or near the expiry" // may or may not arrive; see Limits in docs/fencing.md
)

var wantStatus = map[standing]int{unfenced: http.StatusPreconditionRequired, expired: http.StatusPreconditionFailed, held: http.StatusOK}

func (w *write) standing() standing {
	switch {
	case w.omitsHeader:
		return unfenced
	case w.want == unclear:
		return unclear
	case w.ended < w.expires:
		return held
	case w.resumed > w.expires && !w.renewed:
		return expired
	}
	return unclear
}

// hasTimedOut reports whether the gateway gave up on the store or the worker, as it may on a busy machine.
func (w *write) hasTimedOut() bool {
	return w.status == http.StatusServiceUnavailable || w.status == http.StatusRequestTimeout
}

// untilShown reruns a worker with new locks until a write exercises its behavior. It fails the test after a minute.
func (r *fencedRound) untilShown(who worker) {
	var last string
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline) && r.t.Context().Err() == nil; pause() {
		owner := r.newClient(r.credentials[0], newKey("job:report"), workerTTL)
		got := owner.send(history.Acquire, who.gateway)
		if !got.Granted() {
			last = got.String()
			continue
		}

		w, isShown := r.attempt(who, owner, got.Lease)
		if isShown {
			return
		}
		last = r.describe(w)
	}
	r.t.Errorf("%v: no attempt exercised that behavior within a minute, want one; last attempt: %s", who, last)
}

// attempt sends and records one write, and reports whether it exercised the worker's behavior.
func (r *fencedRound) attempt(who worker, owner client, lease history.Lease) (w *write, isShown bool) {
	w = &write{worker: who, id: uuid.NewString(), owner: owner, lease: lease, expires: lease.Expires}
	if who.before != nil && !who.before(r, w) {
		return w, false
	}

	w.began = r.now()
	err := r.put(w, func() {
		isShown = who.during == nil || (r.untilUploading(w) && who.during(r, w))
		w.resumed = r.now()
	})
	w.ended = r.now()
	if err != nil {
		w.response = err.Error()
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.writes = append(r.writes, w)

	isDecided := w.status != 0 && !w.hasTimedOut()
	hasOutcome := isDecided || who.want == unclear // a killed gateway doesn't respond
	return w, isShown && hasOutcome && w.standing() == who.want
}

// put sends a write and records its response. It calls beforeTail before the last bytes, and uses a raw connection
// so that buffering can't affect their timing.
func (r *fencedRound) put(w *write, beforeTail func()) error {
	address := r.gateways[w.gateway].address
	request, err := w.encode(address)
	if err != nil {
		return err
	}

	conn, err := new(net.Dialer).DialContext(r.t.Context(), "tcp", address)
	if err != nil {
		return err
	}
	defer harness.HangUp(conn)
	if err := conn.SetDeadline(time.Now().Add(harness.MaxWait)); err != nil {
		return err
	}

	// A write can fail because the gateway has already refused the request, so only the response matters.
	cut := len(request) - w.tail
	_, _ = conn.Write(request[:cut])
	beforeTail()
	_, _ = conn.Write(request[cut:])

	response, body, err := harness.ReadResponse(bufio.NewReader(conn), false)
	if err == nil {
		w.status = response.StatusCode
		w.response = string(body)
	}
	return err
}

// encode returns the write as an HTTP/1.1 request.
func (w *write) encode(address string) ([]byte, error) {
	url := "http://" + address + "/jobs/" + strings.TrimPrefix(w.owner.key, "job:") + "?write=" + w.id
	request, err := http.NewRequestWithContext(w.owner.round.t.Context(), http.MethodPut, url, bytes.NewReader(make([]byte, w.size)))
	if err != nil {
		return nil, err
	}

	request.Header.Set("Authorization", "Bearer "+w.owner.credential)
	if !w.omitsHeader {
		request.Header.Set("X-Volcano-Fence", fmt.Sprintf("%s=%d", w.owner.key, w.lease.Token))
	}
	if w.isChunked {
		request.ContentLength = -1
	}
	if !w.isBuffered { // a resumable upload is streamed
		request.Method = http.MethodPatch
		request.Header.Set("Upload-Offset", "0")
	}

	var encoded bytes.Buffer
	err = request.Write(&encoded)
	return encoded.Bytes(), err
}

// untilUploading reports whether the upload began before the lease expired. A streamed upload must have reached the API.
func (r *fencedRound) untilUploading(w *write) bool {
	for ; r.now() < w.expires; time.Sleep(20 * time.Millisecond) {
		if w.isBuffered || r.arrivalOf(w).began > 0 {
			return true
		}
	}
	return false
}

// freezeUntilExpiry returns just after the lease expires, usually before the lock is free for another owner.
func freezeUntilExpiry(r *fencedRound, w *write) bool {
	time.Sleep(w.expires - r.now() + 20*time.Millisecond)
	return true
}

// freezeUntilTakeover returns once a rival has acquired the lock and written to the same job through the other gateway.
func freezeUntilTakeover(r *fencedRound, w *write) bool {
	freezeUntilExpiry(r, w)

	rival, other := r.rival(w.owner), 1-w.gateway
	for deadline := r.now() + workerTTL; r.now() < deadline; pause() {
		if got := rival.send(history.Acquire, other); got.Granted() {
			_, hasWritten := r.attempt(worker{holds, w.upload, other}, rival, got.Lease)
			return hasWritten
		}
	}
	return false
}

// renewPastTTL renews the lease until a second after its first expiry.
func renewPastTTL(r *fencedRound, w *write) bool {
	w.renewed = true
	for ; r.now() < w.lease.Expires+time.Second; time.Sleep(time.Second / 2) {
		if got := w.owner.send(history.Renew, r.anyGateway()); got.Outcome == history.OK {
			w.expires = got.Lease.Expires
		}
	}
	return true
}

// killGateway kills the worker's gateway and restarts it. It must run on the test's goroutine.
func killGateway(r *fencedRound, w *write) bool {
	g := r.gateways[w.gateway]
	r.began = r.now()
	g.stop(syscall.SIGKILL)
	g.start()
	r.ended = r.now()
	return true
}
