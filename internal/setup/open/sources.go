package open

import (
	"slices"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/reload"
)

// Sources returns the files that a gateway reloads when they change.
func Sources(settings configs.Settings, p *policy.Policy) []reload.Source {
	sources := []reload.Source{
		{Setting: "GATEWAY_POLICY_FILE", Path: settings.PolicyFile},
		{Setting: "GATEWAY_JWT_SECRET_FILE", Path: settings.JWTSecretFile},
		{Setting: "GATEWAY_JWKS_FILE", Path: settings.JWKSFile},
		{Setting: "GATEWAY_ADMIN_PASSWORD_FILE", Path: settings.AdminPasswordFile},
		{Setting: "GATEWAY_TLS_CERT", Path: settings.TLSCert},
		{Setting: "GATEWAY_TLS_KEY", Path: settings.TLSKey},
	}
	for _, issuer := range p.Issuers() {
		if issuer.JWKSFile != "" {
			sources = append(sources, reload.Source{Setting: "jwks_file of issuer " + issuer.Name, Path: issuer.JWKSFile})
		}
	}
	return slices.DeleteFunc(sources, func(s reload.Source) bool { return s.Path == "" })
}
