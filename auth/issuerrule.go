package auth

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// IssuerRule says which of an [Issuer]'s tokens it's for, and what they get.
type IssuerRule struct {
	Audiences []string // a token must be for one of them
	Subjects  []string // accepted values of sub; empty: any

	// Claims has the accepted values of each claim that a token needs. An array must contain one of them. Booleans and
	// numbers count as their text, such as true. A dot in a name reaches into an object.
	Claims map[string][]string

	// Scopes has those that a token needs all of, in its claims scope or scp: as a text with spaces, or as an array.
	Scopes []string

	Project      uuid.UUID // project of the tokens, unless ProjectClaim is set
	ProjectClaim string    // name of the claim with the project's UUID
	Role         Kind      // AuthUser, Guest or ServiceRole, which needs Subjects or Claims
	Permissions  []string  // nil: "*" for ServiceRole, and otherwise none

	Disabled bool // it matches no token, like a rule with an empty list in the policy file
	Line     int  // in the policy file; 0: unknown
}

// Check returns an error if the rule is incomplete. It names fields as the policy file does.
func (r IssuerRule) Check() error {
	isForAnyone := len(r.Subjects) == 0 && len(r.Claims) == 0 && !r.Disabled
	switch {
	case len(r.Audiences) == 0 && !r.Disabled:
		return errors.New("audience is missing; add the aud claim of the tokens that are meant for your API")
	case (r.Project == uuid.Nil) == (r.ProjectClaim == ""):
		return errors.New("needs either project or project_claim; set exactly one")
	case !r.Role.isUser() && r.Role != ServiceRole:
		return errors.New("role must be authenticated, anonymous or service_role")
	case r.Role == ServiceRole && isForAnyone: // scopes aren't enough: many providers grant any that a client asks for
		return errors.New("the role service_role needs subjects or claims; list the sub claims that may have it")
	case slices.ContainsFunc(r.Subjects, func(subject string) bool { return strings.Contains(subject, "*") }):
		return errors.New("subjects have no wildcards; list each sub claim in full, or use claims")
	case slices.ContainsFunc(r.Scopes, func(scope string) bool { return scope == "" || strings.Contains(scope, " ") }):
		return errors.New("a scope is one word; write several as a list, as in [openid, orders:write]")
	}
	return nil
}

// match returns a refusal unless the token has the rule's subject, claims and scopes. It names no accepted value.
func (r IssuerRule) match(c *issuerClaims) error {
	isListed := c.UserID != "" && slices.Contains(r.Subjects, c.UserID)
	if len(r.Subjects) > 0 && !isListed {
		return refuse("the token's subject (sub) is not among the subjects of its issuer in the policy")
	}
	for _, name := range slices.Sorted(maps.Keys(r.Claims)) {
		isAccepted := func(value string) bool { return slices.Contains(r.Claims[name], value) }
		if !slices.ContainsFunc(c.values(name), isAccepted) {
			return refuse("the token's claim " + name + " has no value that the policy accepts for its issuer")
		}
	}
	return r.matchScopes(c)
}

func (r IssuerRule) matchScopes(c *issuerClaims) error {
	if len(r.Scopes) == 0 {
		return nil
	}

	var granted []string
	for _, text := range slices.Concat(c.values("scope"), c.values("scp")) {
		granted = append(granted, strings.Split(text, " ")...) // only a space separates scopes: RFC 6749, 3.3
	}

	if slices.ContainsFunc(r.Scopes, func(needed string) bool { return !slices.Contains(granted, needed) }) {
		return refuse("the token lacks a scope (scope or scp) that the policy asks of its issuer")
	}
	return nil
}
