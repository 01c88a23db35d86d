package proxy

import (
	"net/http"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/wait"
)

// An upstream may be an app that embeds the gateway and shares its usage; see package stamp.
//
// Recorded usage can't be taken back, and an app may refuse a request. So a request to an app is recorded as usage only
// when the response begins or the exchange fails. For any other upstream, it's recorded as soon as it's sent.

// appDetector learns from an upstream's responses whether it's an app. Until the first response, it may be one.
type appDetector struct {
	hasSentAck   atomic.Bool
	hasResponded atomic.Bool
	lastProbe    wait.LastTime // time of the last stamp that was sent only to find out whether the upstream is now an app
}

func (d *appDetector) mayBeApp() bool { return d.hasSentAck.Load() || !d.hasResponded.Load() }

// note records a response. A 5xx without an acknowledgment proves nothing, because it can come from a proxy in between.
func (d *appDetector) note(status int, hasAck bool) {
	switch {
	case !d.hasSentAck.Load() && hasAck:
		d.hasSentAck.Store(true)
	case !d.hasResponded.Load() && status < http.StatusInternalServerError:
		d.hasResponded.Store(true)
	}
}

// appendStamp appends the header that tells an app what this gateway has counted. target is the forwarded path and query.
func (x *exchange) appendStamp(b, target []byte) []byte {
	signer, r, app := x.proxy.admission.Stamps, x.record, &x.route.service.app
	if !signer.HasKey() {
		return b
	}

	// If nothing was counted, a stamp only keeps reports from counting the request twice.
	x.awaitsAck = app.mayBeApp()
	if r.Stamp.IsEmpty() && !x.awaitsAck && !app.lastProbe.OncePer(time.Second) {
		return b
	}

	r.Stamp.Audits = x.proxy.Audit.Level()
	r.Stamp.WantsAck = !app.hasSentAck.Load()
	now := x.started.Add(x.times.body + x.times.queue) // close enough, and cheaper than reading the clock
	b = append(b, protocol.HeaderCounted+": "...)
	b = signer.Append(b, stamp.Request{ID: r.RequestID, Method: r.Method, Target: target}, &r.Stamp, now)
	return append(b, "\r\n"...)
}

// readAck applies an app's acknowledgment, if the response has one, and records a request that was sent as usage unless
// the app has refused it. sendErr is the result of x.send.
func (x *exchange) readAck(sendErr error) {
	r := x.record
	if sendErr == nil && r.Stamp.IsSigned() {
		ack, isValid := x.proxy.admission.Stamps.ReadAck(x.response.ack, &r.Stamp)
		x.route.service.app.note(x.response.status, isValid)

		// The app's middleware can replace a refusal with content.
		x.bill.isWaived = ack.IsRefused && x.response.status >= http.StatusMultipleChoices
		r.Account.CreditsElsewhere = ack.Credits
		r.Duplicate = ack.IsReported
	}

	if x.sendStarted && !x.bill.isWaived {
		r.MarkSent()
	}
}
