package ineffective

import (
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// registry warns about routes that are shadowed by the registry endpoints.
func (f *finder) registry() {
	if f.Registry.Scheme == "" {
		return
	}

	before := len(f.warnings)
	for _, route := range f.policy.Routes() {
		if strings.HasPrefix(routekey.WithoutMethod(route.Prefix)+"/", "/registry/") {
			f.warnAt(route.Line, "route "+route.Prefix, "the gateway serves /registry itself while GATEWAY_REGISTRY is set; choose another prefix")
		}
	}
	f.truncate(before)
}
