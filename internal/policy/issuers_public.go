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

// ownerClaims are the claims of those issuers that name a repository or its owner. Any other claim, including one that
// an issuer adds later, may have the same value in someone else's job.
var ownerClaims = []string{
	"sub",
	"repository", "repository_id", "repository_owner", "repository_owner_id", "enterprise", "enterprise_id", "workflow_ref", "job_workflow_ref",
	"environment_node_id", "ci_config_ref_uri",
	"project_id", "project_path", "namespace_id", "namespace_path", "job_project_id", "job_project_path", "job_namespace_id", "job_namespace_path",
}

// checkPublicIssuer refuses a rule that would admit a token from any repository.
func (p *parser) checkPublicIssuer(issuer string, rule auth.IssuerRule) {
	example, isPublic := publicIssuers[issuer]
	namesOwner := func(claim string) bool { return slices.Contains(ownerClaims, claim) }
	isRestricted := len(rule.Subjects) > 0 || slices.ContainsFunc(slices.Collect(maps.Keys(rule.Claims)), namesOwner)

	if isPublic && !isRestricted && !rule.Disabled {
		p.errorf(rule.Line, "any repository can get a token for any audience from this issuer; "+
			"specify your repository in subjects or claims, as in %s (see docs/issuers.md#claims-that-name-an-owner)", example)
	}
}
