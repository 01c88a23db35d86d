package command

import (
	"encoding/json"
	"maps"
	"strconv"

	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// limitFormat formats limit values. A limit set to "unlimited" is stored as its maximum value. Terminal output shows
// "unlimited", while scripts get the number.
type limitFormat struct{ isForTerminal bool }

func (f limitFormat) value(field, value string) string {
	if f.isForTerminal && limitdef.IsLifted(field, value) {
		return limitdef.UnlimitedWord
	}
	return value
}

// members returns a copy of object with its limit fields formatted.
func (f limitFormat) members(object manager.Members) manager.Members {
	formatted := maps.Clone(object)
	for field, value := range object {
		if text := f.value(field, string(value)); text != string(value) {
			formatted[field] = json.RawMessage(strconv.Quote(text))
		}
	}
	return formatted
}
