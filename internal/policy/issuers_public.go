package policy

import (
	"maps"
	"slices"

	"github.com/project-locks/gateway/auth"
)

// publicIssuers are the issuers that let a job in any repository get a token for any audience. Each maps to an
// example of a field that admits only the operator's own repository.
var publicIssuers = map[string]string{ //nolint:gosec // these are URLs and examples, not credentials
	"https://token.actions.githubusercontent.com": `claims: {repository_id: "YOUR_REPOSITORY_ID"}`,
	"https://gitlab.com":                          `claims: {project_id: "YOUR_GITLAB_PROJECT_ID"}`,
}

// anyRepositoryClaims are the claims of those issuers that don't identify a repository, since any repository can match them.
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
		p.errorf(rule.Line, "any repository can get a token for any audience from this issuer; "+
			"specify your repository in subjects or claims, as in %s", example)
	}
}
