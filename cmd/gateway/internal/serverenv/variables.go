package serverenv

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// Environment variables that appear in the help of several commands.
var (
	SecretVariables = []cli.Variable{
		{Name: "GATEWAY_JWT_SECRET_FILE", Meaning: "file containing the secret that signs and verifies keys"},
		{Name: "GATEWAY_JWT_SECRET", Meaning: "the secret itself, instead of the file"},
	}
	ClaimVariables = []cli.Variable{
		{Name: "GATEWAY_JWT_ISSUER, GATEWAY_JWT_AUDIENCE", Meaning: "issuer and audience of keys"},
	}
	KeySetVariables = []cli.Variable{
		{Name: "GATEWAY_JWKS_FILE, GATEWAY_JWKS_URL", Meaning: "additional verification keys"},
	}
	StoreVariables = []cli.Variable{
		{Name: "GATEWAY_STORE_TIMEOUT", Meaning: "timeout for each store operation"},
		{Name: "GATEWAY_REDIS_*, GATEWAY_POSTGRES_*", Meaning: "Redis and PostgreSQL settings"},
	}
	Variables = slices.Concat(SecretVariables, []cli.Variable{
		StoreVariable,
		PolicyVariable,
		RegistryVariable,
		{Name: "GATEWAY_UPSTREAM", Meaning: "URL of the API behind the gateway"},
		{Name: "GATEWAY_ADDR, GATEWAY_ADMIN_ADDR", Meaning: "where to listen"},
		{Name: "GATEWAY_*", Meaning: "all other settings: see docs/reference/settings.md or man gateway"},
		{Name: "TMPDIR", Meaning: "directory for large request bodies"},
		{Name: "OTEL_*", Meaning: "where to send traces"},
	})

	StoreVariable    = cli.Variable{Name: "GATEWAY_STORE", Meaning: "where locks are stored: a bolt://, redis:// or postgres:// URL"}
	PolicyVariable   = cli.Variable{Name: "GATEWAY_POLICY_FILE", Meaning: "file that defines quotas, routes, issuers and revoked keys"}
	NamesVariable    = cli.Variable{Name: "GATEWAY_POLICY_FILE", Meaning: "file that defines project names"}
	RegistryVariable = cli.Variable{Name: "GATEWAY_REGISTRY", Meaning: "database of customers and their keys: a postgres:// or bolt:// URL"}
)
