package open

import (
	"errors"
	"fmt"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// CheckRoutes returns an error if a gateway with these settings can't serve p's routes.
func CheckRoutes(settings configs.Settings, p *policy.Policy) error {
	return errors.Join(checkUpstreamSecret(settings, p), routing.Check(settings, p))
}

// checkUpstreamSecret returns an error if a route has send_secret, but the settings have no secret. Only a gateway
// needs the secret, so commands that merely read the policy don't call this.
func checkUpstreamSecret(settings configs.Settings, p *policy.Policy) error {
	if settings.UpstreamSecret.IsSet() {
		return nil
	}

	for _, route := range p.Routes() {
		if route.SendSecret && route.Sets("send_secret") {
			return fmt.Errorf("line %d: route %.100s has send_secret, but GATEWAY_UPSTREAM_SECRET isn't set; "+
				"set it and restart the gateway, or remove send_secret", route.Line, route.Prefix)
		}
	}
	return nil
}
