package policy

import (
	"maps"
	"slices"

	"github.com/project-locks/gateway/auth"
)

// publicIssuers are the issuers that give a job in anyone's repository a token for an audience of its choice. Each has
// an example of a field that admits only the operator's own repository.
var publicIssuers = map[string]string{
	"https://token.actions.githubusercontent.com": `claims: {repository_id: "YOUR_REPOSITORY_ID"}`,
	"https://gitlab.com":                          `claims: {project_id: "YOUR_GITLAB_PROJECT_ID"}`,
}

// anyRepositoryClaims are the claims of those issuers for which any repository can get the value that it wants.
var anyRepositoryClaims = []string{
	"aud", "iss", "ref", "ref_path", "ref_protected", "ref_type", "base_ref", "head_ref",
	"environment", "environment_action", "environment_protected", "deployment_tier",
	"event_name", "pipeline_source", "workflow", "runner_environment", "repository_visibility", "project_visibility", "user_access_level",
}

// checkPublicIssuer refuses a rule that would admit a token from any repository.
func (p *parser) checkPublicIssuer(issuer string, rule auth.IssuerRule) {
	example, isPublic := publicIssuers[issuer]
	namesOwner := func(claim string) bool { return !slices.Contains(anyRepositoryClaims, claim) }
	isRestricted := len(rule.Subjects) > 0 || slices.ContainsFunc(slices.Collect(maps.Keys(rule.Claims)), namesOwner)

	if isPublic && !isRestricted && !rule.Disabled {
		p.errorf(rule.Line, "anyone's repository can get a token from this issuer, for any audience; "+
			"name yours in subjects or claims, as in %s", example)
	}
}
