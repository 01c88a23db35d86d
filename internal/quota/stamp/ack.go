package stamp

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/binary"
)

// Ack is what an app tells the gateway about a request whose stamp it has accepted.
type Ack struct {
	IsRefused  bool  // true if a checkpoint refused the request, so it isn't usage
	IsReported bool  // true if reports count the app's audit event instead of the gateway's
	Credits    int64 // what the app has billed because the stamp didn't pay for it; the gateway bills only the rest
}

// An acknowledgment's flags.
const (
	flagRefused = 1 << iota
	flagReported
)

// AppendAck appends the acknowledgment for an accepted stamp to b.
func (s *Signer) AppendAck(b []byte, stamp *Stamp, r Ack) []byte {
	m, macs := s.borrow()
	defer macs.Put(m)

	m.value = append(m.value[:0], flagIf(r.IsRefused, flagRefused)|flagIf(r.IsReported, flagReported))
	m.value = binary.AppendVarint(m.value, r.Credits)
	m.value = append(m.value, m.signatureOfAck(m.value, stamp.origin)...)
	return base64.RawURLEncoding.AppendEncode(b, m.value)
}

// ReadAck returns the acknowledgment in a header. ok is false unless an app has signed it for the given stamp.
func (s *Signer) ReadAck(header []byte, stamp *Stamp) (r Ack, ok bool) {
	if len(header) == 0 || !stamp.IsSigned() {
		return Ack{}, false
	}
	m, macs := s.borrow()
	defer macs.Put(m)

	signed, signature, ok := m.decode(header)
	if !ok || len(signed) > 1+binary.MaxVarintLen64 || !hmac.Equal(signature, m.signatureOfAck(signed, stamp.origin)) {
		return Ack{}, false
	}

	r.IsRefused = signed[0]&flagRefused != 0
	r.IsReported = signed[0]&flagReported != 0
	r.Credits, _ = binary.Varint(signed[1:])
	return r, true
}
