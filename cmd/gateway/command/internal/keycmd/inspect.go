package keycmd

import (
	"context"
	"encoding/json"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/keyinspect"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// inspectFlags holds the flags of "gateway key inspect".
type inspectFlags struct {
	data string
}

func (f *inspectFlags) declare(flags *pflag.FlagSet) {
	flags.StringVar(&f.data, "data", "", "verify with the secret, the registry and the store that gateway dev created in this directory")
}

// keyInspect implements "gateway key inspect". It reads a credential from stdin and prints what it allows as JSON. It
// exits with status 1 if the credential is invalid.
func keyInspect(ctx context.Context, env cli.Env, f inspectFlags, _ []string) error {
	settings, err := serverenv.KeySettings(env, f.data)
	if err != nil {
		return serverenv.WithJWKSAdvice(err)
	}

	credential, err := keyinspect.Read(env.Stdin)
	if err != nil {
		return err
	}

	projects := projectlookup.Load(ctx, settings)
	storeErr := projects.AddStoredRevocations(ctx, settings)
	result, err := keyinspect.Inspect(settings, projects, credential)
	if err != nil {
		return err
	}

	result.RegistryUnseen = projects.RegistryErr != nil
	env.Warn(projects.UnreadableWarnings())
	env.Warn(keyinspect.AdoptedKeyWarnings(projects, []byte(credential)))
	if result.IsRevocable() && storeErr != nil {
		result.StoreUnseen = true
		env.Warn([]string{keyinspect.UnseenStoreWarning(storeErr)})
	}

	out := json.NewEncoder(env.Stdout)
	out.SetIndent("", "  ")
	if err := out.Encode(result); err != nil || result.Valid {
		return err
	}
	return cli.ExitCode(1)
}
