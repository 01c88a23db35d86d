package registry

import (
	"fmt"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// Refusal is the error returned when the registry rejects a call. Nothing was changed.
type Refusal struct {
	Reason Reason
	Text   string // message for the client; never contains a key
}

func (r *Refusal) Error() string { return r.Text }

// Reason classifies a Refusal.
type Reason int

// Reasons for a Refusal.
const (
	Invalid Reason = iota
	NotFound
	Conflict
)

func refuse(reason Reason, format string, args ...any) error {
	return &Refusal{reason, mask.Tokens(fmt.Sprintf(format, args...))}
}
