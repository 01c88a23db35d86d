// Package iplists decides which of the policy's lists of IP addresses apply to a request, and which one refuses it.
// Admission and gateway policy explain share it.
package iplists

import (
	"net/netip"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
)

// Lists are the lists that a request has to pass. Each may be nil.
type Lists struct {
	Blocked, Route, Project *policy.IPList
}

// OfProject returns the list that binds a project's credentials of one role. Its users and visitors can be anywhere.
func OfProject(project *policy.Project, role auth.Kind) *policy.IPList {
	if role != auth.ServiceRole {
		return nil
	}
	return project.AllowedIPs
}

// Verdict says which list refuses an address.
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
