// Package keycmd implements "gateway key". It signs and inspects keys with the gateway's secret, issues, imports,
// updates and revokes them in the registry, and lists the ones in use.
package keycmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name: "key issue", Args: "PROJECT", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument),
		Action:    manager.Command(cli.WithFlags((*issueFlags).declare, keyIssue)),
		Summary:   "issue a key for a registered project and print it once",
		Example:   "KEY=$(gateway key issue acme --permissions orders --expires 1y --label ci)",
		Details:   keyNeedsRegistry + keyLimitDetails,
		Variables: manager.Variables,
	},
	{
		Name: "key update", Args: "PROJECT KEY_ID", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument, "key id"),
		Action:    manager.Command(cli.WithFlags((*updateFlags).declare, keyUpdate)),
		Summary:   "change an issued or adopted key's limits, label or permissions",
		Example:   "gateway key update acme key_0123456789abcdef --limit credits_per_month=800",
		Details:   keyNeedsRegistry + keyLimitDetails,
		Variables: manager.Variables,
	},
	{
		Name: "key usage", Args: "PROJECT KEY_ID", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument, "key id"),
		Action:    manager.Command(cli.WithFlags((*usageFlags).declare, keyUsage)),
		Summary:   "show what an issued or adopted key has used on each day",
		Example:   "gateway key usage acme key_0123456789abcdef --since 7d",
		Details:   keyNeedsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "key revoke", Args: "PROJECT KEY_ID", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument, "key id"),
		Action:    manager.Command(cli.WithFlags((*revokeFlags).declare, keyRevoke)),
		Summary:   "revoke a registered project's key",
		Example:   "gateway key revoke acme key_0123456789abcdef --in 24h",
		Details:   keyNeedsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "key import", Args: "FILE",
		Takes:     cli.One("CSV file path (or - for stdin)"),
		Action:    manager.Command(cli.WithFlags((*importFlags).declare, keyImport)),
		Summary:   "adopt your customers' existing keys from a CSV file",
		Example:   "gateway key import --dry-run keys.csv",
		Details:   keyNeedsRegistry + keyImportDetails,
		Variables: manager.Variables,
	},
	{
		Name:      "key create",
		Action:    cli.WithFlags((*keyFlags).declare, keyCreate),
		Summary:   "print a new credential signed with the secret",
		Example:   "GATEWAY_JWT_SECRET_FILE=jwt-secret gateway key create --project " + cli.ExampleProject + " --permissions locks.manage",
		Variables: slices.Concat(serverenv.SecretVariables, serverenv.ClaimVariables, []cli.Variable{serverenv.NamesVariable, serverenv.RegistryVariable}),
	},
	{
		Name:      "key inspect",
		Takes:     cli.Arguments{Mismatch: "unexpected argument: pass the credential on stdin"}, // stderr can't mask an adopted key
		Action:    cli.WithFlags((*inspectFlags).declare, keyInspect),
		Summary:   "read a credential from stdin and show what it allows",
		Example:   `echo "$LOCKS_KEY" | gateway key inspect --data gateway-data`,
		Variables: slices.Concat(serverenv.SecretVariables, serverenv.KeySetVariables, serverenv.ClaimVariables, []cli.Variable{serverenv.PolicyVariable, serverenv.RegistryVariable}),
	},
	{
		Name:      "key list",
		Action:    cli.WithFlags((*listFlags).declare, keyList),
		Summary:   "list the keys that gateways have seen and when each was last used",
		Example:   "gateway key list --project billing --unused 30d",
		Details:   keyListDetails,
		Variables: adminclient.Variables,
	},
}

const keyNeedsRegistry = `
Requires a registry. To manage keys without one, see docs/keys.md.
`

const keyLimitDetails = `
A key can have the limits requests_per_minute, requests_per_day,
requests_per_month, credits_per_day and credits_per_month. A request must also
fit the project's limits. See docs/key-limits.md.
`

const keyImportDetails = `
The file has one row per key. A header row, optionally preceded by single-cell
title rows, names the columns:
  project      required: a UUID or a name. A new project's UUID is derived from
               its name (UUIDv5, URL namespace), so a later import finds the
               project even after a rename
  key, sha256  one is required: the key, or its SHA-256 in hex or base64.
               Prefer key, so that unusable keys are reported. Keys are hashed
               locally and never printed
  plan         the plan for a new project; an existing project keeps its plan
  label        free text
  role         service_role (default) or anon. If it's empty, an existing key
               keeps its role
  permissions  a comma- or space-separated list, or a PostgreSQL or JSON array
               (default: none)
  expires_at   a date or time like 2030-01-31 12:00:00+01, 31 Jan 2030 or
               31.01.2030, but not an ambiguous one like 01/02/2030. The zone
               defaults to UTC and the time to 00:00. Empty means never
  revoked      true, t, yes or 1; or false (default), f, no or 0

Any other column is an error, because it might mark a key as inactive. If any
row is invalid, nothing is imported.

Use UTF-8, or UTF-16 with a BOM, separated by commas, semicolons, tabs or |.
NULL and \N count as empty. With tabs or |, quotes can be left unescaped, as in
the output of mariadb --batch --raw. Such an export escapes nothing, so strip
tabs and line breaks from customer-supplied text in your query. Otherwise a
customer could inject rows. A file is refused if quoted text in it could be
either one multi-line cell or several rows.
`

const keyListDetails = `
Fields in --json output:
  project_id, project_name, key_id
      Identify the key. Ids longer than 200 bytes are shortened.
  role, permissions, expires_at
      Values as of the key's last use. For an issued or adopted key, expires_at
      is the registry's current value. Permissions past 500 bytes appear as …
      If a signed key was renewed under the same id, these are the new values,
      even if a client still sends the expired key.
  first_used, last_used
      Times of the first and last request, including refused ones. Null for a
      revoked id that the project hasn't used.
  revoked, still_tried
      Whether the policy or the registry revokes the key, and whether its last
      request came after that.
  revocation_unconfirmed
      Present if only the policy file revokes the key, and the gateways' files
      list different revocations. The key may still work on another gateway.
  project_denied
      Present if the policy blocks the project, so the key gets 403. The
      table shows "project blocked".
  old_secret
      Whether the key was signed with an old secret when it was last used.
  limits, used
      An issued or adopted key's own limits, and what it has used today and in
      the billing month. Absent if the key has no limits or is revoked.
  used_by
      For a revoked id that the project hasn't used: up to five other projects
      that do use it. You may have revoked it under the wrong project.

Reports on stderr when recording started and whether the list may be
incomplete. /keys reports this in the X-Keys-Since and X-Keys-Incomplete
headers, and accepts the project, unused and expiring parameters.
`
