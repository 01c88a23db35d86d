package ineffective

import (
	"fmt"
	"strings"

	"github.com/project-locks/gateway/configs"
)

// certificates warns about ACME settings that have no effect. If the store supports multiple gateways, it also warns
// about settings that would keep those gateways from sharing certificates.
func (f *finder) certificates() {
	if len(f.Domains) == 0 {
		f.variables("GATEWAY_DOMAINS isn't set", "GATEWAY_ACME_")
		return
	}

	const unshared = "GATEWAY_DOMAINS: %s, so gateways can't share certificates or respond to each other's challenges; %s"
	switch {
	case f.Store.Scheme == configs.SchemeBolt:
	case len(f.Secrets) == 0:
		f.warnings = append(f.warnings, fmt.Sprintf(unshared, "there is no JWT secret for encrypting the certificates' keys",
			"give all gateways the same GATEWAY_JWT_SECRET_FILE"))
	case f.AuditHistory.Memory:
		f.warnings = append(f.warnings, fmt.Sprintf(unshared, "the audit history is in memory", "remove GATEWAY_AUDIT_HISTORY"))
	}
}

// HTTPSSettings returns the names of the automatic certificate and redirect settings that are set in s.
func HTTPSSettings(s configs.Settings) (names []string) {
	for _, set := range s.LogValue().Group() {
		// Setting GATEWAY_DOMAINS gives the redirect address a default value. Skip the address in that case, since the
		// user may not have set it.
		isOwnRedirect := set.Key == "GATEWAY_REDIRECT_ADDR" && len(s.Domains) == 0
		if set.Key == "GATEWAY_DOMAINS" || strings.HasPrefix(set.Key, "GATEWAY_ACME_") || isOwnRedirect {
			names = append(names, set.Key)
		}
	}
	return names
}
