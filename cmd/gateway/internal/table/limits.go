package table

import "github.com/project-locks/gateway/internal/policy/limitdef"

// LimitFormat formats limit values. A limit set to "unlimited" is stored as its maximum value. Terminal output shows
// "unlimited", while scripts get the number.
type LimitFormat struct{ IsForTerminal bool }

// Value returns the text to print for a limit's value.
func (f LimitFormat) Value(field, value string) string {
	if f.IsForTerminal && limitdef.IsLifted(field, value) {
		return limitdef.UnlimitedWord
	}
	return value
}
