package auditcmd

import (
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// filterUsage holds the help text for the /audit filters that are exposed as flags, keyed by parameter name.
var filterUsage = map[string]string{
	"id":               "only requests with this `id`: the gateway's own, an X-Request-Id, a trace id or a traceparent",
	"project":          "only the project with this UUID or `name`",
	"plan":             "only forwarded requests from projects that were on the plan with this `name`",
	"user":             "only the user with this `id`",
	"key":              "only the key with this `id`",
	"client":           "only the client with this IP `address`",
	"status":           "only this `status`, for example 429 or 5xx",
	"path":             "only requests whose path starts with this `prefix`",
	"route":            "only the policy route with this `name`",
	"endpoint":         "only the endpoint in this `row` of gateway traffic's output, like 'GET /orders/{id}'",
	"upstream":         "only requests to the instance with this `host`, like 10.0.0.9:3000",
	"slower_than":      "only requests whose response headers took longer than this `duration`, like 500ms",
	"longer_than":      "only streams that lasted longer than this `duration`, like 30s; shows their end events",
	"operation":        "only the operation with this `name`, like forward, stream or acquire",
	"since":            "only responses since this `time`, for example 2h, 04:58, yesterday or '2026-12-17 02:00' (UTC)",
	"until":            "only responses before this `time`",
	"lock":             "only the lock with this `name`, or a pattern like 'report:*'; requires --project",
	"proxy_request_id": "only forwarded requests with this `id` in the load balancer's X-Request-Id",
}

// addFilterFlags defines a flag for each of the named filters that appears in filterUsage.
func addFilterFlags(flags *pflag.FlagSet, filters url.Values, names []string) {
	for _, name := range names {
		if usage, isFlag := filterUsage[name]; isFlag {
			cli.QueryFlag(flags, filters, strings.ReplaceAll(name, "_", "-"), usage)
		}
	}
}
