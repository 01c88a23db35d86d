package stamp

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

const (
	// maxAge allows for clock skew, and for a slow upload, which an app may receive in full before it sees the stamp.
	maxAge = time.Hour

	// An app remembers the stamps that it has accepted as a bitmap of each sender's sequence numbers, in at most
	// maxWords words. That covers the last three million stamps of a sender that has no other upstream.
	wordSize = 64
	maxWords = 50_000
)

// ErrSignature is returned for a stamp that is forged, or that was issued for another store, project or request.
var ErrSignature = errors.New("it wasn't signed for this store, project, request id and method")

// The other reasons why Accept rejects a stamp.
var (
	errNoKey     = errors.New("the app hasn't reached its store since startup")
	errMalformed = errors.New("the header is malformed")
	errAge       = errors.New("its time differs from the app's clock by more than an hour")
	errUsed      = errors.New("it has been used before")
)

// Signer issues and verifies stamps and acknowledgments. It needs a key for that. It's safe for concurrent use.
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

// SetKey sets the key that the gateways and apps share. It fails only if GODEBUG=fips140=only rules out an algorithm.
func (s *Signer) SetKey(key []byte) error {
	sealKey, err := hkdf.Key(sha256.New, key, nil, "seal", aes.BlockSize)
	if err != nil {
		return err
	}
	block, err := aes.NewCipher(sealKey)
	if err != nil {
		return err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return err
	}

	s.macs.Store(&sync.Pool{New: func() any { return &mac{hash: hmac.New(sha256.New, key), gcm: gcm} }})
	return nil
}

// HasKey reports whether SetKey has succeeded. s may be nil.
func (s *Signer) HasKey() bool { return s != nil && s.macs.Load() != nil }

// borrow returns a mac, and the pool to put it back into.
func (s *Signer) borrow() (*mac, *sync.Pool) {
	macs := s.macs.Load()
	return macs.Get().(*mac), macs //nolint:errcheck // the pool has nothing else
}

// Append issues stamp and appends it to b. The Signer must have a key.
func (s *Signer) Append(b []byte, r Request, stamp *Stamp, now time.Time) []byte {
	m, macs := s.borrow()
	defer macs.Put(m)

	stamp.origin = origin{sender: s.sender, sequence: s.sequence.Add(1), time: now.Unix()}
	m.value = appendFields(m.value[:0], stamp)

	m.seal = binary.BigEndian.AppendUint32(m.seal[:0], uint32(stamp.Cost)) //nolint:gosec // see costSize
	m.seal = append(m.seal, m.sealOf(stamp.origin, m.value, &stamp.Tally, r)...)
	m.value = appendPadded(m.value, m.seal)

	m.value = append(m.value, m.signatureOf(m.value, stamp.Project, r)...)
	return base64.RawURLEncoding.AppendEncode(b, m.value)
}

// Accept fills in stamp from a header, provided that the header is valid for the project's request and hasn't been
// accepted before. Otherwise it leaves stamp unchanged and says why.
func (s *Signer) Accept(header []byte, project uuid.UUID, r Request, stamp *Stamp, now time.Time) error {
	if !s.HasKey() {
		return errNoKey
	}
	m, macs := s.borrow()
	defer macs.Put(m)

	read := Stamp{Tally: Tally{Project: project}}
	counts, err := m.verify(header, r, &read)
	switch {
	case err != nil:
		return err
	case now.Sub(time.Unix(read.origin.time, 0)).Abs() > maxAge:
		return errAge
	case !s.isFirstUse(read.origin):
		return errUsed
	}

	read.Counts = appendCounts(stamp.Counts[:0], counts)
	*stamp = read
	return nil
}

// verify reads a header into stamp and checks that it's genuine. It returns the counts unparsed.
func (m *mac) verify(header []byte, r Request, stamp *Stamp) (counts []byte, err error) {
	signed, signature, ok := m.decode(header)
	if ok {
		counts, ok = readHead(signed, stamp)
	}
	if !ok || len(counts) < paddedSealSize {
		return nil, errMalformed
	}

	counts = counts[:len(counts)-paddedSealSize]
	fields := signed[:len(signed)-paddedSealSize]
	m.seal = appendUnpadded(m.seal[:0], signed[len(fields):])
	stamp.Cost = int64(binary.BigEndian.Uint32(m.seal))
	if !hmac.Equal(m.seal[costSize:], m.sealOf(stamp.origin, fields, &stamp.Tally, r)) {
		return nil, ErrSignature
	}

	stamp.isSameURL = hmac.Equal(signature, m.signatureOf(signed, stamp.Project, r))
	return counts, nil
}

// decode splits a stamp or an acknowledgment into its signature and what precedes that.
func (m *mac) decode(header []byte) (signed, signature []byte, ok bool) {
	var err error
	if m.value, err = base64.RawURLEncoding.AppendDecode(m.value[:0], header); err != nil || len(m.value) <= signatureSize {
		return nil, nil, false
	}
	split := len(m.value) - signatureSize
	return m.value[:split], m.value[split:], true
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
