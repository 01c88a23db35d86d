package devcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/auditcmd"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/servecmd"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/registry/calls"
	"github.com/project-locks/gateway/internal/setup/build"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/internal/text/shell"
)

// devFlags holds the flags of "gateway dev".
type devFlags struct {
	data string
}

func (f *devFlags) declare(flags *pflag.FlagSet) {
	flags.StringVar(&f.data, "data", "gateway-data", "directory for the store, the registry and the secret; created if missing")
}

// dev implements "gateway dev". It runs a gateway whose store, registry and secret live in the data directory, and
// prints commands to try.
func dev(ctx context.Context, env cli.Env, f devFlags, _ []string) error {
	if err := ensureSecret(f.data); err != nil {
		return err
	}

	environ := devdata.WithDefaults(env.Environ, f.data)
	devdata.SetDefault(environ, "GATEWAY_LOG_LEVEL", "warn")
	devdata.SetDefault(environ, "GATEWAY_LOG_FORMAT", "text")
	settings, err := serverenv.Settings(env, environ)
	if err != nil {
		return err
	}
	if len(settings.Domains) > 0 {
		return errors.New("GATEWAY_DOMAINS: gateway dev doesn't obtain certificates because it isn't meant to face the internet; " +
			"unset the variable or use gateway serve")
	}

	settings.IsDev = true
	settings.RegistryIsDevDefault = input.Clean(env.Environ["GATEWAY_REGISTRY"]) == ""
	if sharesDataDir(env, settings) {
		env.Warn([]string{"another gateway is using " + settings.Registry.Path + ", so this one has no registry; " +
			"to get one, choose another directory with --data or set GATEWAY_REGISTRY"})
		settings.Registry = configs.StoreURL{}
		settings.RegistryManagers = nil
	}

	// On a terminal, reformat the audit log on stdout for readability. Install the formatter on a copy of env, so that
	// printQuickStart still writes directly to stdout.
	logging := env
	logging.Stdout = auditcmd.NewRequestLog(env, env.Stdout)
	return servecmd.Run(ctx, logging, settings, func(g servecmd.Server) { printQuickStart(env, g, f.data) })
}

// sharesDataDir reports whether GATEWAY_STORE is set and this gateway's default registry file is in use by another
// gateway. That happens when a user runs two gateways with one data directory so that they share a secret. The second
// gateway must still be able to start.
func sharesDataDir(env cli.Env, settings configs.Settings) bool {
	if input.Clean(env.Environ["GATEWAY_STORE"]) == "" || input.Clean(env.Environ["GATEWAY_REGISTRY"]) != "" {
		return false
	}

	storage, err := directstore.OpenRegistryReader(settings.Registry)
	if err == nil {
		err = storage.Close()
	}
	return errors.Is(err, storeerr.ErrInUse)
}

// printQuickStart prints example commands and writes the env file they need, which contains a new key.
func printQuickStart(env cli.Env, g servecmd.Server, data string) {
	public := "http://" + localAddress(g.PublicListener)
	if g.Settings.TLSCert != "" {
		public = "https://" + localAddress(g.PublicListener)
	}

	fmt.Fprintf(env.Stdout, "Gateway %s\n\nConsole  http://%s\nAPI      %s\n\n", build.Version, localAddress(g.AdminListener), public)
	if g.Settings.Upstream.IsSet() {
		own := "/locks"
		if g.Settings.Registry.Scheme != "" {
			own += " and /registry"
		}
		fmt.Fprintf(env.Stdout, "Everything but %s goes to %s.\n\n", own, g.Settings.Upstream)
	}

	overrides := slices.DeleteFunc([]string{"GATEWAY_STORE", "GATEWAY_REGISTRY", "GATEWAY_JWT_SECRET", "GATEWAY_JWT_SECRET_FILE"},
		func(name string) bool { return input.Clean(env.Environ[name]) == "" })
	if len(overrides) > 0 {
		fmt.Fprintf(env.Stdout, "Using your environment instead of %s for: %s.\n\n", data, strings.Join(overrides, ", "))
	}

	if len(g.Settings.Secrets) == 0 {
		return // signing a key requires a secret; a JWKS can only verify
	}
	if g.Settings.Policy.Project(devdata.Project).Blocked() {
		fmt.Fprintf(env.Stdout, "The policy refuses the key below. To use the key, make sure that project %s is listed and isn't suspended.\n\n", devdata.Project)
	}

	// Create two API keys. The console displays shownKey to any visitor, so it must not grant registry access. The
	// other key does grant it, and goes in the private env file.
	shownKey, shownErr := devKey(g.Settings, "*")
	key, err := devKey(g.Settings, "*", calls.Permission, calls.ReportsPermission)

	program, _ := os.Executable()
	script := devEnv{url: public, admin: localAddress(g.AdminListener), key: key, programFolder: filepath.Dir(program), programName: "gateway"}
	if !env.Hooks.IsEmpty() {
		script.programName = filepath.Base(program)
	}

	var usage string
	if err = cmp.Or(shownErr, err); err == nil {
		usage, err = script.write(data, runtime.GOOS)
	}
	if err != nil {
		fmt.Fprintf(env.Stderr, "gateway: cannot create a key: %v\n", err)
		return
	}

	g.ShowQuickStart(public, shownKey, shell.Quote(program))
	fmt.Fprint(env.Stdout, usage)
}

func devKey(settings configs.Settings, permissions ...string) (string, error) {
	return auth.Mint(settings.Secrets[0].Bytes(), auth.Grant{
		Kind: auth.ServiceRole, Project: devdata.Project, KeyID: "dev", Permissions: permissions,
		Issuer: settings.JWTIssuer, Audience: settings.JWTAudience, IssuedAt: time.Now(),
	})
}

// localAddress returns the address at which local clients can reach l.
func localAddress(l net.Listener) string {
	address := l.Addr().String()
	if host, port, _ := net.SplitHostPort(address); host == "::" || host == "0.0.0.0" {
		return "localhost:" + port
	}
	return address
}
