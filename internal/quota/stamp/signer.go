package stamp

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"hash"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

const (
	signatureSize = 16

	// maxAge allows for clock skew, and for a slow upload, which an app may receive in full before it sees the stamp.
	maxAge = time.Hour

	// An app remembers the stamps that it has accepted as a bitmap of each sender's sequence numbers, in at most
	// maxWords words. That covers the last three million stamps of a sender that has no other upstream.
	wordSize = 64
	maxWords = 50_000
)

// Signer issues and accepts stamps. It does neither until it has a key. It's safe for concurrent use.
type Signer struct {
	sender   uint64
	sequence atomic.Uint64
	macs     atomic.Pointer[sync.Pool] // holds a *mac for the current key

	mu       sync.Mutex
	accepted lru.Cache[word, uint64]
}

// word identifies wordSize consecutive stamps of one sender.
type word struct{ sender, index uint64 }

// NewSigner returns a Signer without a key.
func NewSigner() *Signer {
	return &Signer{sender: rand.Uint64(), accepted: lru.NewUnlocked[word, uint64](maxWords)} //nolint:gosec // not a secret
}

// SetKey sets the key that the gateways and apps share.
func (s *Signer) SetKey(key []byte) {
	s.macs.Store(&sync.Pool{New: func() any { return &mac{hash: hmac.New(sha256.New, key)} }})
}

// HasKey reports whether SetKey has been called. s may be nil.
func (s *Signer) HasKey() bool { return s != nil && s.macs.Load() != nil }

// Append appends a new stamp to b. The Signer must have a key.
func (s *Signer) Append(b []byte, r Request, t *Tally, now time.Time) []byte {
	macs := s.macs.Load()
	m := macs.Get().(*mac) //nolint:errcheck // the pool has nothing else
	defer macs.Put(m)

	m.stamp = appendFields(m.stamp[:0], origin{sender: s.sender, sequence: s.sequence.Add(1), time: now.Unix()}, t)
	m.stamp = append(m.stamp, m.sign(m.stamp, t.Project, r)...)
	return base64.RawURLEncoding.AppendEncode(b, m.stamp)
}

// Accept fills in t from a stamp, provided that the stamp is valid for the project's request and hasn't been accepted
// before. Otherwise it leaves t unchanged. The Signer must have a key.
func (s *Signer) Accept(stamp []byte, project uuid.UUID, r Request, t *Tally, now time.Time) {
	macs := s.macs.Load()
	m := macs.Get().(*mac) //nolint:errcheck // the pool has nothing else
	defer macs.Put(m)

	var err error
	if m.stamp, err = base64.RawURLEncoding.AppendDecode(m.stamp[:0], stamp); err != nil || len(m.stamp) < signatureSize {
		return
	}
	split := len(m.stamp) - signatureSize
	fields, signature := m.stamp[:split], m.stamp[split:]
	if !hmac.Equal(signature, m.sign(fields, project, r)) {
		return
	}

	read := Tally{Project: project, Counts: t.Counts[len(t.Counts):]}
	from := readFields(fields, &read)
	if isRecent := now.Sub(time.Unix(from.time, 0)).Abs() <= maxAge; isRecent && s.isFirstUse(from) {
		*t = read
	}
}

// isFirstUse records a stamp as used, and reports whether it was unused.
func (s *Signer) isFirstUse(from origin) bool {
	key := word{sender: from.sender, index: from.sequence / wordSize}
	bit := uint64(1) << (from.sequence % wordSize)

	s.mu.Lock()
	defer s.mu.Unlock()
	used, _ := s.accepted.Get(key)
	s.accepted.Add(key, used|bit)
	return used&bit == 0
}

// mac is a keyed hash with its buffers. Reusing it halves the cost of a signature.
type mac struct {
	hash                hash.Hash
	stamp, message, sum []byte
}

// sign returns a signature, which is valid until the next call.
func (m *mac) sign(fields []byte, project uuid.UUID, r Request) []byte {
	m.message = append(m.message[:0], project[:]...)
	m.message = appendWithLength(m.message, fields)
	m.message = appendWithLength(m.message, r.ID)
	m.message = appendWithLength(m.message, r.Method)
	m.message = append(m.message, bytes.TrimRight(r.Target, "?")...) // an app doesn't see an empty query

	m.hash.Reset()
	m.hash.Write(m.message)
	m.sum = m.hash.Sum(m.sum[:0])
	return m.sum[:signatureSize]
}

func appendWithLength[T string | []byte](b []byte, part T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(part))), part...)
}
