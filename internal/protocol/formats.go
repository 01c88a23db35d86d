package protocol

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/lockkey"
)

// Fingerprint identifies a lock token without revealing it: the first 16 hex digits of the SHA-256
// of its lower-case text.
func Fingerprint(token uuid.UUID) string {
	text, _ := token.MarshalText() // never fails
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// CheckKey returns an error unless the text is a valid lock key.
func CheckKey(key string) error {
	switch {
	case lockkey.IsValid(key):
		return nil
	case len(key) < 1 || len(key) > MaxKey:
		return keyError(fmt.Sprintf("The lock key must have 1 to %d characters.", MaxKey))
	case !lockkey.IsPrefix(key):
		return keyError("The lock key may contain only A-Z a-z 0-9 . _ : and -.")
	}
	return keyError("The lock key can't be '.' or '..', because they have a special meaning in URLs.")
}

// keyError explains an invalid lock key in a sentence that can be shown to the client.
type keyError string

func (e keyError) Error() string { return string(e) }

// IsUUID reports whether text is a UUID. It accepts only the 36-character form; uuid.ParseBytes accepts others too.
func IsUUID(text []byte) bool {
	_, err := uuid.ParseBytes(text)
	return err == nil && len(text) == len("xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx")
}

// Timestamp formats a time as the protocol does: RFC 3339, UTC, milliseconds.
func Timestamp(t time.Time) string {
	seconds := t.UTC().AppendFormat(make([]byte, 0, 32), time.RFC3339) // far faster than a layout with milliseconds
	// Zero-pad the milliseconds by adding 1000 and dropping the first digit.
	thousandths := strconv.AppendInt(make([]byte, 0, 4), 1000+int64(t.Nanosecond())/1e6, 10)
	return string(seconds[:len(seconds)-1]) + "." + string(thousandths[1:]) + "Z"
}
