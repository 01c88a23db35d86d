package command

import (
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

func TestUnknownPlan_CommandsSayWhatTheCustomerGets(t *testing.T) {
	g, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "plans: {free: {}}")})
	s.Succeeds("project add acme plan=free --id " + cli.ExampleProject)
	key := s.Word("key create --project " + cli.ExampleProject)
	g.ShutDown()

	renamed := clitest.WritePolicy(t, "plans: {starter: {}}")
	s.WithStdin(key).Succeeds("policy explain --path / --credential - "+renamed, "It gets 503", "its API requests get 503")

	for file, want := range map[string]string{renamed: "its API requests get 503", clitest.WritePolicy(t, "{}"): "the default limits apply"} {
		g, restarted := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": file, "GATEWAY_REGISTRY": s.Environ["GATEWAY_REGISTRY"]})
		restarted.Succeeds("project show acme", want)
		g.ShutDown()
	}
}
