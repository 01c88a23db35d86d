package policycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/keyinspect"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/middleware"
)

// sender is the caller identified by the --credential flag of "gateway policy explain".
type sender struct {
	keyinspect.Result
	policy policy.Project
}

// identify verifies a credential as a gateway would with the given policy file. If credential is "-", it's read from
// stdin. The data argument is the "gateway dev" directory that holds the secret. If it's empty, the secret comes from
// the environment.
func identify(ctx context.Context, env cli.Env, projects projectlookup.Projects, credential, file, data string) (*sender, error) {
	env.Environ = maps.Clone(env.Environ)
	env.Environ["GATEWAY_POLICY_FILE"] = file
	settings, err := serverenv.KeySettings(env, data)
	if err != nil {
		return nil, fmt.Errorf("--credential needs the gateway's keys:\n%w", serverenv.WithJWKSAdvice(err))
	}

	if credential == "-" {
		if credential, err = keyinspect.Read(env.Stdin); err != nil {
			return nil, err
		}
	} else {
		credential = keyinspect.Clean(credential)
	}
	if credential == "" {
		return nil, errors.New("--credential: empty; pass a key or a token, or - to read it from stdin")
	}

	env.Warn(keyinspect.AdoptedKeyWarnings(projects, []byte(credential)))
	storeErr := projects.AddStoredRevocations(ctx, settings)
	result, err := keyinspect.Inspect(settings, projects, credential)

	// Having no store is normal here, because a policy is often explained before it's deployed.
	if result.IsRevocable() && storeErr != nil && !errors.Is(storeErr, projectlookup.ErrNoStore) {
		env.Warn([]string{keyinspect.UnseenStoreWarning(storeErr)})
	}
	return &sender{result, projects.Policy.Project(result.Project)}, err
}

func (s *sender) describe(table io.Writer) {
	if !s.Valid {
		fmt.Fprintf(table, "The credential is not accepted: %s.\n\n", s.Reason)
		return
	}

	fmt.Fprintf(table, "The credential is %s\n", s.Kind.Describe())
	fmt.Fprintf(table, "  role\t%s\n", s.Kind)
	if s.Kind != auth.Platform {
		fmt.Fprintf(table, "  project\t%s\n  permissions\t%q\n", s.Project, s.Permissions)
	}
	if s.Issuer != "" {
		fmt.Fprintf(table, "  issuer\t%s, line %d\n", s.Issuer, s.Line)
	}
	fmt.Fprintln(table)
}

// atRoute describes whether r admits the sender. The decider is the policy line or setting that r's auth comes from.
func (s *sender) atRoute(r *routing.Route, decider string) string {
	switch {
	case r.Auth == configs.ProxyAuthOff:
		return "It is allowed without being checked because of " + decider + "."
	case !s.Valid && r.Auth != policy.AuthDeny:
		return "It gets 401 because " + decider + " rejects invalid credentials."
	}

	// If the sender's whole project is denied, cite the project's entry rather than the route.
	if s.Denied && s.Kind != auth.Platform && r.Auth != policy.AuthDeny {
		decider = s.deniedBy()
	}

	err := middleware.PermitRoute(s.Principal, s.policy, &r.Effective)
	if err == nil && s.policy.HasUnknownPlan && s.Kind != auth.Platform {
		return "It gets 503 because the policy doesn't define its project's plan."
	}
	return verdict(err, " because of "+decider)
}

// deniedBy describes the policy or registry entry that denies the sender's project.
func (s *sender) deniedBy() string {
	switch {
	case s.policy.Registered && s.policy.Line > 0:
		return fmt.Sprintf("its project's entry in the registry or on line %d", s.policy.Line)
	case s.policy.Registered || s.policy.Removed:
		return "its project's entry in the registry"
	case s.policy.Listed():
		return fmt.Sprintf("its project's entry on line %d", s.policy.Line)
	}
	return "unlisted_projects"
}

// atLocks describes whether the sender may use /locks.
func (s *sender) atLocks() string {
	if !s.Valid {
		return "It gets 401."
	}
	return verdict(middleware.PermitLocks(s.Principal, s.policy), "")
}

// verdict formats the result of a permission check as a sentence. The why argument is an optional phrase such as
// " because of route /admin on line 7".
func verdict(err error, why string) string {
	if refusal, ok := errors.AsType[*middleware.ErrorResponse](err); ok {
		return fmt.Sprintf("It gets %d%s. %s", refusal.Status, why, refusal.Text)
	}
	return "It is allowed" + why + "."
}
