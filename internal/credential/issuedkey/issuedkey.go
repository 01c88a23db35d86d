// Package issuedkey defines the format of the keys that the registry issues:
//
//	sk-lockgw_RRRRRRRRRRRRRRRRRRRRRRRRRRRRRRRRCCCCCC
//
// The prefix is sk- or ak-, as for signed keys. The lockgw_ marker lets secret scanners find a key. R stands for 32
// random letters and digits (190 bits). C is the base 62 CRC-32 of everything before it, so that a mistyped key can be
// refused without a database query.
//
// The registry can also adopt keys in other formats by their hash. [FormOf] determines whether a credential could be an
// adopted key, and [CandidateHashes] extracts such a key from the wrappers that clients put around it.
package issuedkey

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"hash/crc32"
	"regexp"
	"strings"
)

// Marker follows the prefix of every issued key.
const Marker = MarkerWord + "_"

// MarkerWord is the part of Marker that URL encoders never escape.
const MarkerWord = "lockgw"

// Key prefixes, which indicate the key's role.
const (
	ServicePrefix = "sk-"
	AnonPrefix    = "ak-"
)

const (
	digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

	startLength    = len(ServicePrefix) + len(Marker)
	randomLength   = 32
	checksumLength = 6
	length         = startLength + randomLength + checksumLength
)

// Pattern matches a complete or truncated issued key.
var Pattern = regexp.MustCompile(`(?:[sa]k-)?` + Marker + `[0-9A-Za-z]{8,}`)

// New generates a key with the given prefix.
func New(prefix string) string {
	key := []byte(prefix + Marker)
	for len(key) < startLength+randomLength {
		var random [1]byte
		_, _ = rand.Read(random[:]) // never fails

		// Rejection sampling keeps all digits equally likely.
		if digit := int(random[0] % 64); digit < len(digits) {
			key = append(key, digits[digit])
		}
	}

	sum := checksum(key)
	return string(append(key, sum[:]...))
}

// Is reports whether credential looks like an issued key, meaning that it starts with "sk-lockgw_" or "ak-lockgw_".
// Signed keys never start that way.
func Is(credential []byte) bool {
	if len(credential) < startLength {
		return false
	}
	start := string(credential[:startLength])
	return start == ServicePrefix+Marker || start == AnonPrefix+Marker
}

// MalformedReason is the reason for refusing a key that fails [IsWellFormed].
const MalformedReason = "the key is incomplete or mistyped; copy it again"

// IsWellFormed reports whether a credential is an issued key with the right length and checksum.
func IsWellFormed(credential []byte) bool {
	if len(credential) != length || !Is(credential) {
		return false
	}
	const end = length - checksumLength
	return checksum(credential[:end]) == [checksumLength]byte(credential[end:])
}

func checksum(text []byte) (sum [checksumLength]byte) {
	const base = uint32(len(digits))
	rest := crc32.ChecksumIEEE(text)
	for i := len(sum) - 1; i >= 0; i-- {
		sum[i] = digits[rest%base]
		rest /= base
	}
	return sum
}

// Hash is the SHA-256 of a key. The registry stores it in place of the key.
type Hash [sha256.Size]byte

// HashOf returns the hash of a key.
func HashOf(key []byte) Hash { return sha256.Sum256(key) }

// ID returns the key's id. It's derived from the hash so that a leaked key can be identified without the registry.
func (h Hash) ID() string { return "key_" + hex.EncodeToString(h[:8]) }

var idPattern = regexp.MustCompile(`^key_[0-9a-f]{16}$`)

// DescribeID formats a key id for use in a sentence. It prepends "the key" unless the id already starts with "key_", as
// generated ids do.
func DescribeID(id string) string {
	if strings.HasPrefix(id, "key_") {
		return id
	}
	return "the key " + id
}

// IsID reports whether a key id has the form that [Hash.ID] returns.
func IsID(id string) bool { return idPattern.MatchString(id) }
