package checkcmd

import (
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/systemd"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/internal/setup/reload"
	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// unitVariable is the environment variable that holds the output of "systemctl show" for the gateway's systemd unit.
// The gateway-service wrapper sets it.
const unitVariable = "SERVICE_UNIT_PROPERTIES"

// fileWarnings returns warnings about files that are usable from this command but not from the running gateway.
func fileWarnings(env cli.Env, settings configs.Settings) (warnings []string) {
	for _, source := range open.Sources(settings, settings.Policy) {
		if reload.IsStaleMount(source.Path) {
			warnings = append(warnings, fmt.Sprintf("%s: %s was replaced, but it's mounted as a single file, so the container still sees the old content; "+
				"mount its directory instead and restart the container", source.Setting, source.Path))
		}
	}

	sandbox := systemd.ParseSandbox(env.Environ[unitVariable])
	for _, use := range slices.Concat(settingPaths(settings), storePaths(settings), libraryPaths(env)) {
		if warning := sandbox.Warning(use); warning != "" {
			if use.Writes && (use.Setting == "GATEWAY_STORE" || use.Setting == "GATEWAY_REGISTRY") {
				warning += "; " + storeerr.StartsEmpty // the warning suggests another directory
			}
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// settingPaths returns the file and directory paths in the policy and in each setting that has a "path" struct tag.
func settingPaths(settings configs.Settings) (uses []systemd.Use) {
	for field, value := range reflect.ValueOf(settings).Fields() {
		access, name := field.Tag.Get("path"), field.Tag.Get("env")
		if access != "" && input.Stream(value.String()) == nil {
			uses = append(uses, systemd.Use{Setting: name, Path: value.String(), IsFolder: strings.HasSuffix(name, "_DIR"), Writes: access == "write"})
		}
	}

	for _, issuer := range settings.Policy.Issuers() {
		uses = append(uses, systemd.Use{Setting: "jwks_file of issuer " + issuer.Name, Path: issuer.JWKSFile})
	}
	return uses
}

// storePaths returns the paths in the store URLs: database files, sockets and PostgreSQL client files.
func storePaths(settings configs.Settings) (uses []systemd.Use) {
	stores := map[string]configs.StoreURL{
		"GATEWAY_STORE": settings.Store, "GATEWAY_REGISTRY": settings.Registry,
		"GATEWAY_AUDIT_HISTORY": settings.AuditHistory.URL, "GATEWAY_RATE_LIMIT_STORE": settings.RateLimitStore,
	}

	for _, name := range slices.Sorted(maps.Keys(stores)) {
		store := stores[name]
		if store.Scheme == configs.SchemeBolt {
			uses = append(uses, systemd.Use{Setting: name, Path: store.Path, Writes: true})
			continue
		}

		parsed, err := url.Parse(string(store.Bytes()))
		if err != nil { // net/url rejects some multi-host PostgreSQL URLs
			continue
		}
		if store.Scheme == configs.SchemeUnix {
			uses = append(uses, systemd.Use{Setting: name, Path: parsed.Path})
		}
		for _, option := range []string{"host", "sslrootcert", "sslcert", "sslkey", "passfile", "servicefile"} {
			uses = append(uses, systemd.Use{Setting: name, Path: parsed.Query().Get(option), IsFolder: option == "host"})
		}
	}
	return uses
}

// libraryPaths returns the paths in environment variables read by the standard library, the PostgreSQL driver and the
// trace exporter.
func libraryPaths(env cli.Env) (uses []systemd.Use) {
	for _, name := range []string{
		"SSL_CERT_FILE", "PGPASSFILE", "PGSERVICEFILE", "PGSSLROOTCERT", "PGSSLCERT", "PGSSLKEY",
		"OTEL_EXPORTER_OTLP_CERTIFICATE", "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", "OTEL_EXPORTER_OTLP_CLIENT_KEY",
	} {
		uses = append(uses, systemd.Use{Setting: name, Path: env.Environ[name]})
	}
	return append(uses, systemd.Use{Setting: "TMPDIR", Path: env.Environ["TMPDIR"], IsFolder: true, Writes: true, IsScratch: true})
}
