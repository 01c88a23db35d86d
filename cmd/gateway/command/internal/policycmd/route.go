package policycmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"

	"github.com/valyala/fasthttp"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/setup/input"
)

// explainPath prints what the gateway does with a request for target from a project on the given plan. The sender is
// nil if no credential was given.
func explainPath(env cli.Env, table io.Writer, pol *policy.Policy, target, plan string, from *sender, lists ipCheck) error {
	header, err := parseRequest(target)
	if err != nil {
		return err
	}
	request := describe.Request(header, describe.Has{})
	path := request.Path

	settings, err := forwardingSettings(env, pol)
	if err != nil {
		return err
	}
	env.Warn(findMismatches(env, settings))

	defer fmt.Fprintln(table) // blank line before the project's limits

	if settings.Registry.Scheme != "" && strings.HasPrefix(path+"/", "/registry/") {
		fmt.Fprintf(table, "Path %q is not forwarded: the gateway serves /registry itself, and only to a manager's key.\n", path)
		lists.explain(table, nil)
		return nil
	}

	routes := routing.New(settings, pol)
	if routes.HasPatterns() && strings.HasPrefix(target, "/") {
		fmt.Fprintln(table, "Assuming a GET request. To check another method, put it before the path, as in --path 'POST /orders'.")
	}

	if header.IsOptions() && !isForLocks(path) {
		explainPreflights(table, routes, header, lists)
		fmt.Fprintln(table, "The rest of this output applies to an OPTIONS request that isn't a preflight.")
	}

	route, err := routes.Match(&request)
	if err != nil {
		fmt.Fprintf(table, "Path %q is not forwarded: %s\n", path, notForwarded(path, err))
		if isForLocks(path) {
			explainLocks(table, request, from, lists)
		}
		return nil
	}

	if route.PricedAs != nil {
		fmt.Fprintf(table, "Some APIs ignore the suffix of %q, so the stricter rules for the path without it apply too. "+
			"If it's a separate resource, give it its own route.\n", path)
	}
	if route.Auth == policy.AuthDeny {
		fmt.Fprintf(table, "Path %q is not forwarded: it gets 403 because of %s.\n", path, authDecider(routes, route))
		return nil
	}

	lock := routekey.FillFromPath(route.Lock.Value, route.Prefix, path)
	if err := protocol.CheckKey(lock); lock != "" && err != nil {
		fmt.Fprintf(table, "Path %q is not forwarded: it gets 400, because route %s would require the lock %q. %v\n", path, route.Prefix, lock, err)
		return nil
	}

	fmt.Fprintf(table, "Path %q is forwarded as %q\n", path, route.AppendTarget(nil, []byte(path)))
	explainRoute(table, routes, route, plan, input.Clean(env.Environ["GATEWAY_UPSTREAM"]))
	if lock != "" {
		fmt.Fprintf(table, "The request needs the header %s: %s=FENCING_TOKEN, or it gets 428.\n", protocol.HeaderFence, lock)
	}
	if lists.explain(table, &route.Effective) && from != nil {
		fmt.Fprintln(table, from.atRoute(route, authDecider(routes, route)))
	}
	return nil
}

// explainLocks prints whether a request to /locks is admitted. The sender is nil if no credential was given.
func explainLocks(table io.Writer, request routing.Request, from *sender, lists ipCheck) {
	isForLease, _ := path.Match("/locks/*/lease", request.Path) // can't fail: the pattern is valid
	if isForLease && (request.Method == http.MethodPatch || request.Method == http.MethodDelete) {
		lists = ipCheck{ip: lists.ip} // renewals and releases are exempt from IP lists
	}

	if lists.explain(table, nil) && from != nil {
		fmt.Fprintln(table, from.atLocks())
	}
}

// parseRequest reads the value of --path: an optional method, a path, and an optional query.
func parseRequest(text string) (*fasthttp.RequestHeader, error) {
	method, target := http.MethodGet, text
	if !strings.HasPrefix(text, "/") {
		method, target, _ = strings.Cut(text, " ")
	}

	target = strings.TrimSpace(target)
	isMethod := httpguts.ValidHeaderFieldName(method) && method == strings.ToUpper(method)
	if !strings.HasPrefix(target, "/") || !isMethod {
		return nil, errors.New("--path: must begin with / or an uppercase method, as in /orders/7 or 'POST /orders'")
	}

	header := &fasthttp.RequestHeader{}
	header.SetMethod(method)
	header.SetRequestURI(target)
	return header, nil
}

// authDecider names the policy line or the setting that the route's auth comes from.
func authDecider(routes *routing.Table, route *routing.Route) string {
	if route.AuthFrom == "" {
		return "GATEWAY_PROXY_AUTH"
	}
	return fmt.Sprintf("route %s on line %d", route.AuthFrom, routes.Named(route.AuthFrom).Line)
}

// explainRoute prints the value and source of each route field, and the limits that the route inherits on the given plan.
// defaultUpstream is the value of GATEWAY_UPSTREAM.
func explainRoute(table io.Writer, routes *routing.Table, route *routing.Route, plan, defaultUpstream string) {
	row := func(field, value, source string) { fmt.Fprintf(table, "  %s\t%s\t%s\n", field, value, source) }
	rowIf := func(isSet bool, field, value, source string) {
		if isSet {
			row(field, value, source)
		}
	}
	own := routeSource(route.Prefix, route.Line)
	base := routeSource(route.Base.Prefix, route.Base.Line)
	setBy := func(prefix string) string {
		if prefix == route.Prefix {
			return own
		}
		return "inherited from " + routeSource(prefix, routes.Named(prefix).Line)
	}
	rows := func(fields []policy.Explanation, note string) {
		for _, field := range fields {
			row(field.Field, field.Value, setBy(field.Source)+note)
		}
	}

	rowIf(route.IsPattern(), "route", route.Prefix, "most specific pattern")
	rowIf(!route.IsPattern(), "route", cmp.Or(route.Prefix, "none"), "longest prefix")
	switch {
	case route.Requirement != nil:
		row("auth", "see below", setBy(route.AuthFrom))
	case route.AuthFrom != "":
		row("auth", route.Auth, setBy(route.AuthFrom))
	default:
		row("auth", route.Auth, "GATEWAY_PROXY_AUTH")
	}

	switch {
	case !route.ChecksPreflights():
	case route.PreflightFrom != "":
		row("preflight", route.Preflight, setBy(route.PreflightFrom))
	case route.AdmitsBrowsers() && route.NeedsCredential():
		row("preflight", route.Preflight, "GATEWAY_PROXY_PREFLIGHT")
	default:
		row("preflight", route.Preflight, "the default for its auth")
	}

	rowIf(route.SourceOf("key_header") == "", "key_header", "none", "built in")
	rowIf(route.Upstream == nil, "upstream", cmp.Or(defaultUpstream, "not set here"), "GATEWAY_UPSTREAM")
	rows(route.Forwarding(), "")
	rowIf(route.APIIgnoresMethodField, "api_ignores_method_field", "true", base)

	rowIf(route.Unbilled, "billable", "false", own)
	rowIf(route.NoAlarm, "alarm", "false", own)
	rows(route.Pricing(), "")
	rows(route.Inheritable(), "")
	rows(route.InheritedLimits(plan), ", whose counter it shares") // the project's section lists the other limits

	fmt.Fprintf(table, "The route allows %s.\n", route.Admits())
	switch {
	case route.Auth == configs.ProxyAuthOff:
		fmt.Fprintln(table, "No project limits apply to this path: without authentication, requests have no project.")
	case route.LimitsEveryIP:
		fmt.Fprintln(table, "The per-IP limit counts all requests, as it does without the suffix.")
	case route.IPRequestsPerMinute.Value > 0:
		fmt.Fprintln(table, "The per-IP limit counts only requests with an anon key or no credential.")
	}
}

func routeSource(prefix string, line int) string {
	return fmt.Sprintf("route %s, line %d", prefix, line)
}

func isForLocks(path string) bool { return strings.HasPrefix(path+"/", "/locks/") }

// notForwarded describes what happens to a request whose route lookup failed with err.
func notForwarded(path string, err error) string {
	if !errors.Is(err, routing.ErrNotFound) {
		return fmt.Sprintf("it gets 400, because %v.", err)
	}
	if isForLocks(path) {
		return "the gateway serves /locks itself."
	}
	return "it gets 404. The upstream might mistake it for /locks or /registry, or for a path outside its base path."
}
