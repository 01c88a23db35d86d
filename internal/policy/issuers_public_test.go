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
