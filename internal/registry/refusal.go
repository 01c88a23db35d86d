package registry

import (
	"errors"
	"fmt"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// Refusal is the error returned when the registry rejects a call. Nothing was changed.
type Refusal struct {
	Reason Reason
	Field  string // the input at fault, such as plan or key_id; always set for NotFound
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
	return refuseField(reason, "", format, args...)
}

func refuseField(reason Reason, field, format string, args ...any) error {
	return &Refusal{Reason: reason, Field: field, Text: mask.Tokens(fmt.Sprintf(format, args...))}
}

// inField names the input that caused a refusal.
func inField(field string, err error) error {
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return &Refusal{Reason: refusal.Reason, Field: field, Text: refusal.Text}
	}
	return err
}
