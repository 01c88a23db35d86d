package projectlookup

import (
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// ProjectFlag resolves a --project value, which is a UUID or a project name from the policy. names may be nil.
func ProjectFlag(names *policy.Policy, text string) (uuid.UUID, error) {
	// Try the raw text first: input.Clean would turn "acme #2" into "acme", which may be a different customer.
	project, err := adminapi.Project(names, text)
	if err != nil {
		project, err = adminapi.Project(names, input.Clean(text))
	}

	switch {
	case err != nil && names == nil:
		return uuid.Nil, fmt.Errorf("--project: not a UUID; use something like %s, or set GATEWAY_POLICY_FILE to use a project's name", cli.ExampleProject)
	case err != nil:
		return uuid.Nil, fmt.Errorf("--project: %w", err)
	}
	return project, nil
}

// Find resolves a --project value, like ProjectFlag. If a name isn't found and the registry couldn't be read, the
// error mentions the unreadable registry.
func (k Projects) Find(text string) (uuid.UUID, error) {
	project, err := ProjectFlag(k.Policy, text)
	if err != nil && mask.HasKey(text) {
		return uuid.Nil, errors.New("--project: this is a key; use its project's UUID or name, which gateway key inspect shows")
	}
	if err != nil && !k.hasFile {
		return uuid.Nil, k.unknownWithoutFile(text, err)
	}
	if err != nil && k.RegistryErr != nil {
		return uuid.Nil, fmt.Errorf("--project: the policy file has no unique project named %.100q, and this command %w; "+
			"use the UUID, which gateway project list shows", text, k.RegistryErr)
	}
	return project, err
}

// unknownWithoutFile returns the error for an unknown project name when no policy file is configured.
func (k Projects) unknownWithoutFile(name string, notFound error) error {
	switch {
	case k.RegistryErr != nil:
		return fmt.Errorf("--project: can't look up %.100q: set GATEWAY_POLICY_FILE to the file that defines it, or use the UUID.\n"+
			"For a registered project, gateway project list shows the UUID. This command %w", name, k.RegistryErr)
	case k.Registry != nil:
		return fmt.Errorf("%w; for a name from a policy file, set GATEWAY_POLICY_FILE", notFound)
	}
	return notFound
}

// IsName reports whether a --project value is a name, which must be looked up, rather than a UUID.
func IsName(text string) bool {
	text = input.Clean(text)
	return text != "" && uuid.Validate(text) != nil
}

// Describe returns "name (id)", or just the ID if the project has no name.
func Describe(names *policy.Policy, project uuid.UUID) string {
	if name := names.Project(project).Name; name != "" {
		return fmt.Sprintf("%s (%s)", spelling.Printable(name), project)
	}
	return project.String()
}
