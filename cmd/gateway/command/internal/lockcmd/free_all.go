package lockcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// freeAllFlags holds the flags of "gateway locks free-all".
type freeAllFlags struct {
	project string
}

func (f *freeAllFlags) declare(flags *pflag.FlagSet) {
	flags.StringVar(&f.project, "project", "", "project `UUID` or name; required")
}

// locksFreeAll implements "gateway locks free-all". It frees a project's locks directly in the store, bypassing the gateway.
func locksFreeAll(ctx context.Context, env cli.Env, f freeAllFlags, _ []string) error {
	project, err := projectToFree(ctx, env, f.project)
	if err != nil {
		return err
	}

	settings, err := serverenv.StoreSettings(env, env.Environ)
	if err != nil {
		return err
	}
	opened, err := directstore.OpenExisting(settings)
	if err != nil {
		return err
	}

	freed, err := backend.Of(opened).FreeAll(ctx, project)
	if err = errors.Join(err, opened.Close()); err != nil {
		return fmt.Errorf("freed %d %s, then failed: %w", freed, humanize.Plural(freed, "lock"), err)
	}
	_, err = fmt.Fprintf(env.Stdout, "freed %d %s of project %s in %s\n", freed, humanize.Plural(freed, "lock"), project, settings.Store)
	return err
}

// projectToFree resolves the --project value. It reads the policy and the registry only if the value is a name. An
// operator can therefore still free locks by project UUID when the policy or the registry is broken.
func projectToFree(ctx context.Context, env cli.Env, text string) (uuid.UUID, error) {
	if input.Clean(text) == "" {
		return uuid.Nil, errors.New("--project is missing: specify the project's UUID or name")
	}
	if !projectlookup.IsName(text) {
		return projectlookup.ProjectFlag(nil, text)
	}

	var file *policy.Policy
	if path := input.Clean(env.Environ["GATEWAY_POLICY_FILE"]); path != "" {
		var err error
		if file, err = policy.Read(path); err != nil {
			return uuid.Nil, fmt.Errorf("--project: looking up a name requires a valid GATEWAY_POLICY_FILE; use the project's UUID, or fix this error:\n%w", err)
		}
	}

	names, err := projectlookup.LoadForPolicy(ctx, env, file)
	if err != nil {
		return uuid.Nil, err
	}
	return names.Find(text)
}
