// Package permission detects mistakes in the permissions granted to keys and issuer tokens.
package permission

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/input"
)

// Warnings reports mistakes that would prevent a credential from using locks. Other permissions are meant for routes
// and the upstream API, so any name is allowed.
func Warnings(role auth.Kind, permissions []string) (warnings []string) {
	const manage = "locks.manage"
	if role != auth.ServiceRole && slices.Contains(permissions, manage) {
		warnings = append(warnings, "only the role service_role can use locks")
	}

	for _, permission := range permissions {
		subject, _, _ := strings.Cut(strings.ToLower(permission), ".")
		isAboutLocks := subject == "lock" || subject == "locks" || strings.Contains(permission, manage) || input.Closest(permission, manage) != ""
		if isAboutLocks && permission != manage {
			warnings = append(warnings, fmt.Sprintf("%q doesn't allow locks; did you mean %s?", permission, manage))
		}
	}
	return warnings
}
