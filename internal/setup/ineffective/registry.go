package ineffective

import (
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routekey"
)

// registry warns about routes that are shadowed by the registry endpoints.
func (f *finder) registry() {
	if f.Registry.Scheme != "" {
		f.registryRoutes("GATEWAY_REGISTRY")
	}
}

// RegistryRoutesInApp is like finder.registry, but for an app. An app serves the endpoints only if there are managers.
func RegistryRoutesInApp(s configs.Settings, p *policy.Policy) []string {
	f := finder{Settings: s, policy: p}
	if s.Registry.Scheme != "" && len(s.RegistryManagers) > 0 {
		f.registryRoutes("GATEWAY_REGISTRY_MANAGERS")
	}
	return f.warnings
}

// registryRoutes warns about each route below /registry, and blames the given setting.
func (f *finder) registryRoutes(setting string) {
	before := len(f.warnings)
	for _, route := range f.policy.Routes() {
		if strings.HasPrefix(routekey.WithoutMethod(route.Prefix)+"/", "/registry/") {
			f.warnAt(route.Line, "route "+route.Prefix, "the gateway serves /registry itself while "+setting+" is set; choose another prefix")
		}
	}
	f.truncate(before)
}
