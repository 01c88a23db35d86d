package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/setup/permission"
)

func (p process) keyCreate(_ context.Context, args []string) error {
	flags := p.flags("key create")
	data := flags.String("data", "", "sign with the secret that gateway dev created in this folder")
	project := flags.String("project", "", "UUID of the project, any that you choose; required, except for the role platform")
	role := flags.String("role", string(auth.ServiceRole), "service_role, anon, authenticated, anonymous or platform")
	permissions := flags.String("permissions", "", `permissions, separated by commas (default for service_role: "*", which allows everything)`)
	id := flags.String("id", "", "key id, for the audit log and for revoking the key (default: generated)")
	var expires time.Duration
	flags.Var((*input.Duration)(&expires), "expires", "`lifetime`, for example 24h or 90d (default: unlimited; 1h for authenticated and anonymous)")
	if err := cli.Parse(flags, args); err != nil {
		return err
	}
	settings, err := p.keySettings(*data)
	if err != nil {
		return err
	}
	if len(settings.Secrets) == 0 {
		return errors.New("no secret to sign with: set GATEWAY_JWT_SECRET or GATEWAY_JWT_SECRET_FILE, or use --data")
	}
	grant, err := newGrant(settings, input.Clean(*project), input.Clean(*role), input.Trim(*id), expires)
	if err != nil {
		return err
	}
	if isSet(flags, "permissions") {
		grant.Permissions = strings.FieldsFunc(input.Clean(*permissions), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
		for _, warning := range permission.Warnings(grant.Kind, grant.Permissions) {
			p.warn([]string{"--permissions: " + warning})
		}
	}
	credential, err := auth.Mint(settings.Secrets[0].Bytes(), grant)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(p.stdout, credential)
	return err
}

var errProject = errors.New("--project: not a UUID; use for example 6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11")

func newGrant(settings configs.Settings, project, role, id string, expires time.Duration) (auth.Grant, error) {
	grant := auth.Grant{
		Kind: auth.Kind(role), KeyID: cmp.Or(id, "key_"+uuid.NewString()),
		Issuer: settings.JWTIssuer, Audience: settings.JWTAudience, IssuedAt: time.Now(),
	}
	if project != "" {
		var err error
		if grant.Project, err = uuid.Parse(project); err != nil {
			return grant, errProject
		}
	} else if grant.Kind != auth.Platform {
		return grant, errors.New("--project is missing: add the UUID of the project; for a new project, any UUID will do")
	}
	if expires < 0 || expires%time.Second != 0 {
		return grant, errors.New("--expires: use whole seconds, for example 24h")
	}
	if expires == 0 && (grant.Kind == auth.AuthUser || grant.Kind == auth.Guest) {
		expires = time.Hour
	}
	if expires > 0 {
		grant.ExpiresAt = grant.IssuedAt.Add(expires)
	}
	return grant, nil
}

func (p process) keySettings(data string) (configs.Settings, error) {
	if data == "" {
		return p.load(p.environ)
	}
	if _, err := os.Stat(filepath.Join(data, secretName)); err != nil {
		return configs.Settings{}, fmt.Errorf("--data: gateway dev has not created a secret there: %w", err)
	}
	environ := maps.Clone(p.environ)
	for _, name := range []string{"GATEWAY_JWT_SECRET", "GATEWAY_JWT_SECRET_FILE"} {
		if value := input.Clean(environ[name]); value != "" && !isSameFile(value, filepath.Join(data, secretName)) {
			p.warn([]string{name + " is not used, because --data takes the secret of gateway dev, whose keys a gateway with that setting refuses; " +
				"leave out --data, or unset the variable"})
		}
		delete(environ, name)
	}
	return p.load(withData(environ, data))
}

func isSameFile(a, b string) bool {
	first, _ := os.Stat(a)
	second, _ := os.Stat(b)
	return os.SameFile(first, second) // false after an error
}

func isSet(flags *flag.FlagSet, name string) (set bool) {
	flags.Visit(func(f *flag.Flag) { set = set || f.Name == name })
	return set
}
