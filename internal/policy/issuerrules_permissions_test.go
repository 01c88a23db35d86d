package policy

import "testing"

func TestIssuers_ServiceRoleNeedsPermissions(t *testing.T) {
	const workers = "audience: a, subjects: worker, role: service_role"
	wantErrors(t, map[string]string{
		inRule(workers):                                 "4: add permissions: [locks.manage]",
		inRule(workers + ", scopes: read"):              "4: add permissions: [locks.manage]",
		inIssuer("{project: PROJECT, " + workers + "}"): "2: add permissions: [locks.manage]",
	})

	for _, healthy := range []string{
		workers + ", permissions: [locks.manage]",
		workers + `, permissions: ["*"]`,
		workers + ", permissions: []",
		"audience: a, subjects: [], role: service_role", // matches no token
		"audience: a",
		"audience: a, role: anonymous",
	} {
		parse(t, inRule(healthy))
		parse(t, inIssuer("{project: PROJECT, "+healthy+"}"))
	}
}
