package protocol

import "github.com/project-locks/gateway/internal/protocol/lockkey"

// Request limits.
const (
	MaxKey    = lockkey.MaxLength // length of a lock key, in characters
	MaxHolder = 128               // length of a holder name, in characters
	MaxPage   = 1000              // page size that a client may request when listing locks
	MaxBody   = 4 << 10           // size of a lock request's body, in bytes
	MaxHeader = 16 << 10          // size of the request line and all headers, in bytes
)
