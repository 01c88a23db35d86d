package request

import (
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
)

// Caller holds the identity of a request's sender and the policy for their project. The zero Caller is anonymous.
type Caller struct {
	auth.Principal
	Policy policy.Project
}
