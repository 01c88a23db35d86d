package policycmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/setup/input"
)

// forwardingSettings returns the default settings, overridden by the given policy and by the environment variables that
// affect routing. If GATEWAY_UPSTREAM is unset, it uses a placeholder, because policies are often checked outside the
// gateway's environment.
func forwardingSettings(env cli.Env, pol *policy.Policy) (configs.Settings, error) {
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET":      strings.Repeat("x", auth.MinSecretBytes), // required, but not used
		"GATEWAY_PROXY_AUTH":      env.Environ["GATEWAY_PROXY_AUTH"],
		"GATEWAY_PROXY_PREFLIGHT": env.Environ["GATEWAY_PROXY_PREFLIGHT"],
		"GATEWAY_REGISTRY":        env.Environ["GATEWAY_REGISTRY"],
		"GATEWAY_UPSTREAM":        cmp.Or(input.Clean(env.Environ["GATEWAY_UPSTREAM"]), "http://unknown.invalid"),
	})
	if err != nil {
		return settings, err
	}

	settings.Addr, settings.AdminAddr = "", "" // the gateway may not use the defaults, so don't compare upstreams with them
	settings.Policy = pol
	if err := routing.Check(settings, pol); err != nil {
		return settings, fmt.Errorf("invalid policy:\n%w", err)
	}
	return settings, nil
}

// assumesUpstream reports whether GATEWAY_UPSTREAM is unset, which suggests that this isn't the gateway's environment.
func assumesUpstream(env cli.Env) bool { return input.Clean(env.Environ["GATEWAY_UPSTREAM"]) == "" }

// findMismatches returns warnings about parts of the policy that conflict with the settings or with the program's filters.
// The settings must come from forwardingSettings. Warnings about that function's placeholder upstream are omitted.
func findMismatches(env cli.Env, settings configs.Settings) []string {
	all := append(ineffective.Settings(settings, settings.Policy), MissingFilters(env.Hooks, settings)...)
	return slices.DeleteFunc(all, func(warning string) bool {
		return assumesUpstream(env) && strings.HasPrefix(warning, "GATEWAY_UPSTREAM:")
	})
}
