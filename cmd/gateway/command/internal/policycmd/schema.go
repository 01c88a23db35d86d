package policycmd

import (
	"context"
	_ "embed"
	"io"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// schema is the policy file's JSON Schema. It's only for editors; the gateway doesn't validate against it. A test
// checks that its fields match the parser's.
//
//go:embed policy.schema.json
var schema string

// policySchema implements "gateway policy schema".
func policySchema(_ context.Context, env cli.Env, _ []string) error {
	_, err := io.WriteString(env.Stdout, schema)
	return err
}
