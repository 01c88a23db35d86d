package admission

import (
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// PermitLocks returns an error unless the caller may use locks.
func PermitLocks(caller request.Caller) error {
	const need = "Lock endpoints need a service-role key with the permission locks.manage; "
	switch {
	case caller.Kind != auth.ServiceRole:
		return request.Forbidden(need + "this is " + caller.Kind.Describe() + ".")
	case !caller.CanManageLocks():
		return request.Forbidden(need + "this key lacks that permission.")
	case caller.Policy.Blocked():
		return BlockedError(&caller.Policy)
	}
	return nil
}

// OperatorKey is the user value key that marks operator requests. The value is the id of the lock's project.
type OperatorKey struct{}
