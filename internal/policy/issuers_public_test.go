package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"
)

func TestIssuers_PublicIssuerNeedsARepository(t *testing.T) {
	const (
		github = "https://token.actions.githubusercontent.com"
		gitlab = "https://gitlab.com"
	)
	for _, c := range []struct {
		name, issuer, fields string
		isRefused            bool
	}{
		{name: "GitHub with only an audience", issuer: github, isRefused: true},
		{name: "GitLab with only an audience", issuer: gitlab, isRefused: true},
		{name: "a branch that any repository has", issuer: github, fields: "claims: {ref: refs/heads/main, environment: production}", isRefused: true},
		{name: "a property that any owner can set", issuer: github, fields: "claims: {repo_property_team: payments}", isRefused: true},
		{name: "a user who can trigger anyone's job", issuer: github, fields: `claims: {actor_id: "7"}`, isRefused: true},
		{name: "a shared runner", issuer: gitlab, fields: `claims: {runner_id: "12270845"}`, isRefused: true},
		{name: "a claim that doesn't exist yet", issuer: gitlab, fields: "claims: {region: eu}", isRefused: true},
		{name: "an owner and a property", issuer: github, fields: `claims: {repository_owner_id: "7", repo_property_team: payments}`},
		{name: "a reusable workflow", issuer: github, fields: `claims: {job_workflow_ref: "acme/ci/.github/workflows/deploy.yml@refs/heads/main"}`},
		{name: "a project's pipeline", issuer: gitlab, fields: `claims: {ci_config_ref_uri: "gitlab.com/acme/shop//.gitlab-ci.yml@refs/heads/main"}`},
		{name: "one repository's environment", issuer: github, fields: "claims: {environment_node_id: EN_kwDOAAAAB84AAAAH}"},
		{name: "a subject", issuer: github, fields: `subjects: ["repo:acme/shop:ref:refs/heads/main"]`},
		{name: "a repository and a branch", issuer: github, fields: `claims: {repository_id: "7", ref: refs/heads/main}`},
		{name: "a group", issuer: gitlab, fields: "claims: {namespace_path: acme}"},
		{name: "no subjects at all", issuer: gitlab, fields: "subjects: []"},
		{name: "an enterprise's own issuer", issuer: github + "/acme"},
		{name: "a company's own GitLab", issuer: "https://gitlab.acme.example"},
	} {
		rule := fmt.Sprintf("{audience: locks, project: %s, %s}", uuid.UUID{1}, c.fields)
		for form, value := range map[string]string{"inline": rule, "in rules": "{rules: [" + rule + "]}"} {
			t.Run(c.name+", "+form, func(t *testing.T) {
				text := fmt.Sprintf("issuers: {%q: %s}", c.issuer, value)
				_, err := Parse("policy.yaml", []byte(text))

				namesTheEdit := strings.Contains(fmt.Sprint(err), "specify your repository in subjects or claims")
				if (err != nil) != c.isRefused || namesTheEdit != c.isRefused {
					t.Errorf("parsing %s: got the error %v, want one that names the edit: %t", text, err, c.isRefused)
				}
			})
		}
	}
}
