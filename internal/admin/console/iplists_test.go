package console

import (
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routing"
)

func TestPages_ShowIPLists(t *testing.T) {
	f := newFixture(t)
	f.setPolicy(`blocked_ips: [203.0.113.7]
routes: {/a: {auth: off, allowed_ips: [198.51.100.0/24]}, /a/b: {auth: off}}
projects: {` + f.project.String() + `: {allowed_ips: [192.0.2.0/24]}}`)
	f.edge = Edge{Routes: routing.New(configs.Settings{}, f.console.Policy()).Routes()}

	f.wantOrder("/routes", "only from 198.51.100.0/24", "allowed_ips: 198.51.100.0/24 (from /a)", "refuses 203.0.113.7")
	f.wantOrder(projectPath(f.project), "only from 192.0.2.0/24")
}
