package stamp

import (
	"bytes"
	"crypto/cipher"
	"encoding/binary"
	"hash"

	"github.com/google/uuid"
)

// mac holds the keyed functions and their buffers. Reusing it halves the cost of a signature. Each method's result is
// valid until the next call.
type mac struct {
	hash hash.Hash
	gcm  cipher.AEAD

	nonce                     [12]byte
	value, seal, message, sum []byte
}

// sealOf returns the GMAC in a stamp's seal. Every forwarded request needs one, and it's several times cheaper than
// another HMAC. Its nonce must never repeat, which would take two senders with overlapping random ranges in one second.
func (m *mac) sealOf(from origin, fields []byte, t *Tally, r Request) []byte {
	binary.BigEndian.PutUint64(m.nonce[:], from.sender+from.sequence)
	binary.BigEndian.PutUint32(m.nonce[8:], uint32(from.time)) //nolint:gosec // the low bits are enough

	m.message = append(m.message[:0], t.Project[:]...)
	m.message = binary.AppendVarint(m.message, t.Cost)
	m.message = appendWithLength(m.message, fields)
	m.message = appendWithLength(m.message, r.ID)
	m.message = append(m.message, r.Method...)

	m.sum = m.gcm.Seal(m.sum[:0], m.nonce[:], nil, m.message)
	return m.sum
}

// signatureOf returns a stamp's signature. signed is everything in the stamp that precedes it.
func (m *mac) signatureOf(signed []byte, project uuid.UUID, r Request) []byte {
	m.message = append(m.message[:0], project[:]...)
	m.message = appendWithLength(m.message, signed)
	m.message = appendWithLength(m.message, r.ID)
	m.message = appendWithLength(m.message, r.Method)
	m.message = append(m.message, bytes.TrimRight(r.Target, "?")...) // an app doesn't see an empty query
	return m.hashMessage()
}

// signatureOfAck returns an acknowledgment's signature. Its message is too short to be mistaken for a stamp's.
func (m *mac) signatureOfAck(signed []byte, to origin) []byte {
	m.message = binary.BigEndian.AppendUint64(m.message[:0], to.sender)
	m.message = binary.BigEndian.AppendUint64(m.message, to.sequence)
	m.message = append(m.message, signed...)
	return m.hashMessage()
}

func (m *mac) hashMessage() []byte {
	m.hash.Reset()
	m.hash.Write(m.message)
	m.sum = m.hash.Sum(m.sum[:0])
	return m.sum[:signatureSize]
}
