// Package issuedkey has the format of the keys that the registry issues:
//
//	sk-lockgw_RRRRRRRRRRRRRRRRRRRRRRRRRRRRRRRRCCCCCC
//
// The prefix is sk- or ak-, as for signed keys. The marker lets secret scanners find a key. R stands for 32 random
// letters and digits, which are 190 bits. C is the CRC-32 of everything before it, in base 62, so that a mistyped key is
// refused without asking the database.
//
// The registry also adopts keys in other formats, by their hash. [FormOf] says which credentials can be such a key,
// and [Readings] finds one inside the wrappings that clients put around it.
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

// MarkerWord is the part of Marker that no encoder of URLs changes.
const MarkerWord = "lockgw"

// The prefixes, which show a key's role.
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

// Pattern finds an issued key in a text, or the start of one.
var Pattern = regexp.MustCompile(`(?:[sa]k-)?` + Marker + `[0-9A-Za-z]{8,}`)

// New returns a new key with one of the prefixes.
func New(prefix string) string {
	key := []byte(prefix + Marker)
	for len(key) < startLength+randomLength {
		var random [1]byte
		_, _ = rand.Read(random[:]) // never fails

		// Drawing again keeps all digits equally likely.
		if digit := int(random[0] % 64); digit < len(digits) {
			key = append(key, digits[digit])
		}
	}

	sum := checksum(key)
	return string(append(key, sum[:]...))
}

// Is reports whether a credential begins like an issued key. No signed key does.
func Is(credential []byte) bool {
	if len(credential) < startLength {
		return false
	}
	start := string(credential[:startLength])
	return start == ServicePrefix+Marker || start == AnonPrefix+Marker
}

// NotWhole is the reason for refusing a key that fails [IsWhole].
const NotWhole = "the key is incomplete or mistyped; copy it again"

// IsWhole reports whether a credential is an issued key with the right length and checksum.
func IsWhole(credential []byte) bool {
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

// ID returns the id of the key. It comes from the hash, so that the id of a leaked key can be found without the registry.
func (h Hash) ID() string { return "key_" + hex.EncodeToString(h[:8]) }

var idPattern = regexp.MustCompile(`^key_[0-9a-f]{16}$`)

// Mention names any key in a sentence, by its id. Generated ids begin with "key_", so they need no further word.
func Mention(id string) string {
	if strings.HasPrefix(id, "key_") {
		return id
	}
	return "the key " + id
}

// IsID reports whether a key id has the form that [Hash.ID] returns.
func IsID(id string) bool { return idPattern.MatchString(id) }
