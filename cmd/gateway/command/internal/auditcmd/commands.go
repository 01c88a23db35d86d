// Package auditcmd implements the commands that read audit events, from the history or from log files: "gateway audit"
// prints them, and "gateway traffic" aggregates them. Both use the event_* files.
package auditcmd

import (
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name: "traffic", Args: "[FILE...]", Values: trafficValues(),
		Takes:     cli.Trimmed(cli.AnyMore),
		Action:    cli.WithFlags((*trafficFlags).declare, showTraffic),
		Summary:   "show which endpoint, instance or customer is busy, slow or failing, or who would hit a limit",
		Example:   "gateway traffic --since 1h --sort p95",
		Details:   trafficDetails,
		Variables: adminclient.Variables,
	},
	{
		Name: "audit", Args: "[REQUEST_ID [FILE...]]",
		Takes:     cli.Trimmed(cli.AnyMore),
		Action:    auditAction(),
		Summary:   "show what happened to a request, a lock or a project on any gateway",
		Example:   "gateway audit --project billing --status 429 --since 2h",
		Details:   auditDetails,
		Variables: adminclient.Variables,
	},
}

const auditDetails = `
Searches the audit history of all gateways and prints events oldest first. To
go further back, pass audit log files after the request id or with --file.
Warns on stderr if events may be missing.

REQUEST_ID can be any id that --id accepts. With --json or --csv, it matches
only the request_id field.

A time without a date, like 04:58, means its most recent occurrence. If --since
is set, an --until time without a date means the next occurrence after it, so
--since 23:50 --until 00:10 works.
`

const trafficDetails = `
Summarizes the last 15 minutes of forwarded requests across all gateways. If
you pass audit log files (- for stdin), it reads those in full instead.

Questions:
  Which endpoint is slow?    gateway traffic --sort p95
  Is one instance worse?     gateway traffic --by upstream
  Who is causing the load?   gateway traffic --by project --sort time
  Who calls this endpoint?   gateway traffic --by project --endpoint 'GET /a'
  Who still calls /v1?       gateway traffic --by key --path /v1/ audit.jsonl*
  Why was a request slow?    gateway audit --slower-than 1s; gateway audit ID
  When did it start?         gateway traffic --by minute --since 2h
  Who did the outage affect? gateway traffic --by project --sort failed
  Who would hit a limit?     gateway traffic --try-limit requests_per_minute=60

Columns:
  FAILED      got a 5xx or 421, or the client disconnected after 2s or more
  P50, P95    time to response headers, excluding the gateway's own 4xx
  OVERHEAD    the part of that time spent in the gateway and its store
  QUEUE       the part spent waiting for a free connection to the API
  TIME SHARE  the row's share of total request time
  PEAK/MIN    requests in the row's busiest minute

Columns for streams, timed from the arrival of the request:
  ENDED BY API    the API completed or aborted the stream
  CLIENT CLOSED   the client disconnected or read too slowly
  CUT BY POLICY   the gateway closed it, for example after a revocation
  SENT, RECEIVED  bytes sent to clients and received from WebSocket clients

Requests are counted in the minute they arrive, streams in the minute they end.
Percentiles use the nearest rank and are accurate to 2%. The table counts a
failed request only under FAILED, but status_4xx in --json and --csv counts
every 4xx. Those formats omit the total and leave unknown values empty.

Rows:
  (none)           requests without a value, such as those without a key
  (no details)     requests that are only summarized in the audit log
  (unknown paths)  401s, 404s and other 4xx without a project, on paths that no
                   other request has used

Endpoints are guessed from paths: /orders/4711 becomes /orders/{id}, and
/users/ada becomes /users/{name} once /users has over 20 different names. A
segment that appears in the request's route is never replaced. If the guess is
wrong, use --path to see a path on its own.
`
