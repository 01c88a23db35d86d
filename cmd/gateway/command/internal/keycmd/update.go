package keycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/records/keys"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// limitFlags holds the values of the repeatable --limit flag, by name.
type limitFlags map[string]customers.Field

// add parses NAME=N. It refuses an empty value, which may come from an unset variable and would leave the key uncapped.
func (f limitFlags) add(text string) error {
	name, value, _ := strings.Cut(text, "=")
	if !slices.Contains(limitdef.KeyFields[:], name) {
		return errors.New("use NAME=N, where NAME is one of " + strings.Join(limitdef.KeyFields[:], ", "))
	}
	if _, isRepeated := f[name]; isRepeated {
		return errors.New(name + " is given more than once; keep one")
	}

	switch number, err := strconv.ParseInt(value, 10, 64); {
	case value == limitdef.UnlimitedWord:
		f[name] = customers.Unset(name)
	case err == nil && number > 0:
		f[name] = customers.Limit(name, number)
	default:
		return fmt.Errorf("use a whole number above 0, like %s=500, or %[1]s=unlimited", name)
	}
	return nil
}

func (f limitFlags) fields() []customers.Field { return slices.Collect(maps.Values(f)) }

// updateFlags holds the flags of "gateway key update".
type updateFlags struct {
	label       *string  // nil without --label
	permissions []string // nil without --permissions
	limits      limitFlags
}

func (f *updateFlags) declare(flags *pflag.FlagSet) {
	f.limits = limitFlags{}
	flags.Func("limit", "set the limit `NAME=N`, or remove it with NAME=unlimited; can be repeated", f.limits.add)
	flags.Func("label", "new `text` that describes what the key is for", func(text string) error {
		f.label = &text
		return nil
	})
	flags.Func("permissions", "comma-separated `list` that replaces the key's permissions", func(text string) error {
		f.permissions = append(append([]string{}, f.permissions...), splitPermissions(text)...)
		return nil
	})
}

// keyUpdate implements "gateway key update". It describes the resulting key on stderr.
func keyUpdate(ctx context.Context, env cli.Env, f updateFlags, args []string) error {
	fields := f.limits.fields()
	if f.label != nil {
		fields = append(fields, customers.Label(*f.label))
	}
	if f.permissions != nil {
		fields = append(fields, customers.Permissions(f.permissions...))
	}
	if len(fields) == 0 {
		return cli.Misusef("nothing to change: pass --limit, --label or --permissions")
	}

	client, project, err := manager.FindProject(ctx, env, args[0])
	if err != nil {
		return manager.AlternativeError{Err: err, Alternative: onlySignedKeys}
	}
	key, err := client.UpdateKey(ctx, project, args[1], fields...)
	if err != nil {
		return err
	}
	if key.Revoked {
		return errors.New(spelling.Printable(key.ID) + " is revoked, so it wasn't changed; issue a new key")
	}

	if f.permissions != nil {
		warnOfPermissions(env, key.Role, key.Permissions)
	}
	fmt.Fprintf(env.Stderr, "Updated %s. It has %s. %s\n", spelling.Printable(key.ID), describePermissions(key.Permissions),
		cmp.Or(strings.TrimSpace(describeLimits(key)), "It has no limits of its own."))
	env.Warn(key.Warnings)
	return nil
}

const onlySignedKeys = "keys are signed, and have no limits or usage of their own: see docs/key-limits.md"

// describeLimits returns a sentence about a key's limits, followed by a space, or "" if it has none.
func describeLimits(key customers.Key) string {
	if len(key.Limits) == 0 {
		return ""
	}
	return "It's limited to " + keys.Budget{Limits: key.Limits}.LimitsText() + ". "
}
