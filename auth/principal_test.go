package auth_test

import (
	"testing"

	"github.com/project-locks/gateway/auth"
)

func TestPrincipal_CanManageLocks(t *testing.T) {
	for name, c := range map[string]struct {
		kind        auth.Kind
		permissions []string
		want        bool
	}{
		"service role, wildcard":                  {auth.ServiceRole, []string{"*"}, true},
		"service role, locks.manage":              {auth.ServiceRole, []string{"locks.manage"}, true},
		"service role, locks.manage among others": {auth.ServiceRole, []string{"files.read", "locks.manage"}, true},
		"service role, wildcard among others":     {auth.ServiceRole, []string{"files.read", "*"}, true},
		"service role, empty list":                {auth.ServiceRole, []string{}, false},
		"service role, no list":                   {auth.ServiceRole, nil, false},
		"service role, something else":            {auth.ServiceRole, []string{"files.read"}, false},
		"service role, different case":            {auth.ServiceRole, []string{"Locks.Manage"}, false},
		"service role, longer name":               {auth.ServiceRole, []string{"locks.manage.own", "locks.*"}, false},
		"anon":                                    {auth.Anon, []string{"*", "locks.manage"}, false},
		"auth user":                               {auth.AuthUser, []string{"*", "locks.manage"}, false},
		"platform":                                {auth.Platform, []string{"*", "locks.manage"}, false},
		"no kind":                                 {"", []string{"*", "locks.manage"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := auth.Principal{Kind: c.kind, Permissions: c.permissions}
			if got := p.CanManageLocks(); got != c.want {
				t.Errorf("CanManageLocks() = %v, want %v", got, c.want)
			}
		})
	}
}
