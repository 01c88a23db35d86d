// Package permission finds mistakes in the permissions that people give to keys and to an issuer's tokens.
package permission

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/input"
)

// Warnings finds the mistakes that keep a credential from using locks. Other permissions are for routes and for the
// API behind the gateway, so they may have any name.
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
