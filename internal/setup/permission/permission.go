// Package permission checks the permissions granted to API keys and to identity provider tokens for likely mistakes.
package permission

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/input"
)

// ManageLocks is the permission that lets a service-role key use locks.
const ManageLocks = "locks.manage"

// Warnings reports mistakes that would prevent a credential from using locks: a misspelling of locks.manage, or a role
// that can't use that permission. It doesn't check permissions unrelated to locks, because routes and the upstream API
// can use any name.
func Warnings(role auth.Kind, permissions []string) (warnings []string) {
	if role != auth.ServiceRole && slices.Contains(permissions, ManageLocks) {
		warnings = append(warnings, "only service_role can use locks")
	}

	for _, permission := range permissions {
		subject, _, _ := strings.Cut(strings.ToLower(permission), ".")
		isAboutLocks := subject == "lock" || subject == "locks" || strings.Contains(permission, ManageLocks) || input.Closest(permission, ManageLocks) != ""
		if isAboutLocks && permission != ManageLocks {
			warnings = append(warnings, fmt.Sprintf("%q doesn't allow locks; did you mean %s?", permission, ManageLocks))
		}
	}
	return warnings
}
