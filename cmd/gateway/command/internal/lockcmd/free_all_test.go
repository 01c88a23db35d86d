package lockcmd

import (
	"fmt"
	"io"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/internal/policy"
)

func TestProjectFlag_AcceptsANameIfThePolicyIsReadable(t *testing.T) {
	file := clitest.WritePolicy(t, "projects: {"+cli.ExampleProject+": {name: shop}}")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--project", "shop"), "Project "+cli.ExampleProject)

	for _, c := range []struct{ policy, project, want string }{
		{file, "shop", cli.ExampleProject},
		{file, "other", "no project named"},
		{file, "", "--project is missing"},
		{"", "shop", "set GATEWAY_POLICY_FILE"},
		{file + ".missing", "shop", "a name requires a valid GATEWAY_POLICY_FILE"},
		{file + ".missing", cli.ExampleProject, cli.ExampleProject + " <nil>"},
	} {
		env := cli.Env{Environ: map[string]string{"GATEWAY_POLICY_FILE": c.policy}, Stderr: io.Discard}
		clitest.WantTexts(t, fmt.Sprint(projectToFree(t.Context(), env, c.project)), c.want)
	}
}

func TestProjectFlag_PrefersExactNameMatch(t *testing.T) {
	first, second := uuid.New(), uuid.New()
	names, err := policy.Parse("", fmt.Appendf(nil, `projects: {%s: {name: acme}, %s: {name: "acme #2"}}`, first, second))
	if err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]uuid.UUID{"acme #2": second, `"acme"`: first} {
		if got, err := projectlookup.ProjectFlag(names, text); got != want {
			t.Errorf("--project %s gave %s (%v), want %s", text, got, err, want)
		}
	}
}
