package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/lockcore/store"
)

// locksFreeAll is gateway locks free-all. It frees a project's locks directly in the store, without a gateway.
func (p process) locksFreeAll(ctx context.Context, args []string) error {
	flags := p.flags("locks free-all")
	id := flags.String("project", "", "`UUID` of the project, or its name in the policy; required")
	if err := cli.Parse(flags, args); err != nil {
		return err
	}

	project, err := p.projectToFree(input.Clean(*id))
	if err != nil {
		return err
	}

	settings, err := p.loadStore(p.environ)
	if err != nil {
		return err
	}
	opened, err := openExistingStore(settings)
	if err != nil {
		return err
	}

	freed, err := opened.(store.Freer).FreeAll(ctx, project) //nolint:errcheck,forcetypeassert // all our stores are Freers
	if err = errors.Join(err, opened.Close()); err != nil {
		return fmt.Errorf("%d locks were freed, then: %w", freed, err)
	}
	_, err = fmt.Fprintf(p.stdout, "freed %d locks of project %s in %s\n", freed, project, settings.Store)
	return err
}

// projectToFree returns the project that --project names. It reads the policy only if it's given a name, so that a
// broken policy file can't keep an operator from freeing locks.
func (p process) projectToFree(text string) (uuid.UUID, error) {
	if text == "" {
		return uuid.Nil, errors.New("--project is missing: add the UUID or the name of the project")
	}

	file := input.Clean(p.environ["GATEWAY_POLICY_FILE"])
	if file == "" || uuid.Validate(text) == nil {
		return projectFlag(nil, text)
	}

	names, err := policy.Read(file)
	if err != nil {
		return uuid.Nil, fmt.Errorf("--project: a name needs a valid GATEWAY_POLICY_FILE; use the project's UUID, or correct this:\n%w", err)
	}
	return projectFlag(names, text)
}
