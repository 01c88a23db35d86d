// Package iplists determines which of the policy's IP lists apply to a request and which one, if any, refuses it. Both
// admission and "gateway policy explain" use it.
package iplists

import (
	"net/netip"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
)

// Lists holds the IP lists that apply to a request. Any of them may be nil.
type Lists struct {
	Blocked, Route, Project *policy.IPList
}

// OfProject returns the project's IP allowlist for the given role. Only service-role keys are restricted, since users
// and visitors can connect from anywhere.
func OfProject(project *policy.Project, role auth.Kind) *policy.IPList {
	if role != auth.ServiceRole {
		return nil
	}
	return project.AllowedIPs
}

// Verdict identifies the list, if any, that refuses an address.
type Verdict int

// The verdicts, in the order in which the lists are checked.
const (
	Passes Verdict = iota
	Blocked
	NotForRoute
	NotForProject
)

// IsEmpty reports whether no list applies.
func (l Lists) IsEmpty() bool { return l == Lists{} }

// Check returns the verdict of the first list that refuses an address.
func (l Lists) Check(address netip.Addr) Verdict {
	switch {
	case l.Blocked.Contains(address):
		return Blocked
	case l.Route != nil && !l.Route.Contains(address):
		return NotForRoute
	case l.Project != nil && !l.Project.Contains(address):
		return NotForProject
	}
	return Passes
}
