package proxy

import (
	"errors"
	"os"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// This file applies GATEWAY_SEND_TIMEOUT to an exchange's writes. The listener also applies it to whole connections,
// and either timeout can fire first.
//
// Even with a long timeout, stalled clients can't use up the connections needed for lock requests. Their requests count
// against the connection limits, just like requests waiting for a hung API; see pressure.go.

// reasonStalled is the reason given in the end event when a response hits the send timeout.
const reasonStalled = "the gateway gave up: the client was too slow or unreachable; see GATEWAY_SEND_TIMEOUT"

// sendTimeout returns how long a body write may block on the client.
func (x *exchange) sendTimeout() time.Duration {
	if clientconn.IsProxyStream(x.clientConn) {
		return x.proxy.defaultSendTimeout
	}
	return max(x.proxy.settings.SendTimeout, x.proxy.defaultSendTimeout)
}

// noteFailedWrite records that the response ended because a write failed. receiver is the side that was being written
// to, such as eventcode.ByClient.
func (x *exchange) noteFailedWrite(receiver string, err error) {
	reason := ""
	if receiver == eventcode.ByClient && errors.Is(err, os.ErrDeadlineExceeded) {
		reason = reasonStalled
	}
	x.lifetime.SetEndedBy(receiver, reason)
}

// interruptIfStalled disconnects a client that has been stalled for at least the default send timeout. It is used for
// revocations and shutdowns. Cancelling an exchange doesn't interrupt a blocked write, so they would otherwise have to
// wait for GATEWAY_SEND_TIMEOUT, which may be much longer.
func (x *exchange) interruptIfStalled(endedBy string) {
	timeout := x.proxy.defaultSendTimeout
	if x.sendTimeout() == timeout { // the send timeout will fire soon enough on its own
		return
	}

	since := time.Duration(x.writingSince.Load())
	switch {
	case clientconn.HasStalled(x.clientConn, timeout):
		x.lifetime.SetEndedBy(endedBy, "")
		clientconn.ResetStalled(x.clientConn)
	case since != 0 && time.Since(processStart)-since >= timeout:
		x.lifetime.SetEndedBy(endedBy, "")
		x.interruptWrite()
	}
}

// interruptWrite causes any blocked write to the client to fail.
func (x *exchange) interruptWrite() {
	_ = x.clientConn.SetWriteDeadline(time.Unix(1, 0)) // fails only on a closed connection, where no write can block
}
