package customers

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// errOldGateway is also ErrUnavailable, since a retry may reach a gateway that has been upgraded.
var errOldGateway = unavailable(kindError{
	errors.New("the gateway is too old for this call, so nothing was changed; upgrade every gateway to 0.31.0 or later"),
	errors.ErrUnsupported,
})

// isTooNewFor reports whether a gateway refused the call only because it runs 0.30.0, which lacks the endpoint or one of
// a key's fields.
func (r call) isTooNewFor(response *Error) bool {
	if strings.HasPrefix(response.Message, "Not found. The registry's paths are") {
		return true
	}

	isUnknown := func(field string) bool {
		return strings.HasPrefix(response.Message, "The body has an unknown field "+strconv.Quote(field))
	}
	newFields := append([]string{"label", "permissions"}, limitdef.KeyFields[:]...)
	return strings.Contains(r.path, "/keys") && slices.ContainsFunc(newFields, isUnknown)
}
