package policycmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/iplists"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// ipCheck applies blocked_ips and allowed_ips to the request being explained.
type ipCheck struct {
	ip          netip.Addr    // zero without --ip
	lists       iplists.Lists // global and project lists; the route's list is added for each check
	projectLine int
}

func parseIP(text string) (netip.Addr, error) {
	ip, err := netip.ParseAddr(input.Clean(text))
	if err != nil || ip.Zone() != "" {
		return ip, errors.New("--ip: must be a single IP address, as in 203.0.113.7 or 2001:db8::7")
	}
	return ip.Unmap(), nil
}

// newIPCheck returns an ipCheck for the given sender. If the sender is nil, it assumes a service-role key for the
// project with the given ID.
func newIPCheck(ip netip.Addr, pol *policy.Policy, id uuid.UUID, from *sender) ipCheck {
	project := pol.Project(id)
	role := auth.ServiceRole
	if from != nil {
		project = from.policy
		role = from.Kind
	}

	lists := iplists.Lists{Blocked: pol.BlockedIPs()}
	if from == nil || from.Valid {
		lists.Project = iplists.OfProject(&project, role)
	}
	return ipCheck{ip: ip, lists: lists, projectLine: project.Line}
}

// explain prints the result of the check and reports whether the request passes. route may be nil.
func (k ipCheck) explain(table io.Writer, route *policy.Route) (passes bool) {
	route = cmp.Or(route, &policy.Route{})
	k.lists.Route = route.AllowedIPs.Value
	if route.Auth == configs.ProxyAuthOff {
		k.lists.Project = nil
	}

	switch refusal := k.refusal(route.AllowedIPs); {
	case refusal != "":
		fmt.Fprintf(table, "A request from %s %s\n", k.ip, refusal)
		return false
	case k.ip.IsValid():
		fmt.Fprintf(table, "No IP list blocks this request from %s.\n", k.ip)
	case !k.lists.IsEmpty():
		fmt.Fprintln(table, "The client's address is checked against blocked_ips and allowed_ips. To check an address, add --ip.")
	}
	return true
}

// refusal returns the end of a sentence like "gets 403 because …", or "" if no list refuses the address.
func (k ipCheck) refusal(ofRoute policy.Inherited[*policy.IPList]) string {
	if !k.ip.IsValid() {
		return ""
	}

	k.lists.Route = ofRoute.Value
	switch k.lists.Check(k.ip) {
	case iplists.Blocked:
		return "gets 403 because of blocked_ips."
	case iplists.NotForRoute:
		return "gets 403 because of allowed_ips on route " + ofRoute.From + "."
	case iplists.NotForProject:
		return fmt.Sprintf("gets 403 with a service-role key because of allowed_ips in its project's entry on line %d.", k.projectLine)
	case iplists.Passes:
	}
	return ""
}

// summarizeIPLists prints blocked_ips and each project's allowed_ips.
func summarizeIPLists(table io.Writer, pol *policy.Policy) {
	if blocked := pol.BlockedIPs(); blocked != nil {
		fmt.Fprintln(table, "blocked_ips:", blocked)
	}

	count := 0
	for _, id := range pol.IDs() {
		if list := pol.Project(id).AllowedIPs; list != nil {
			if count++; count <= maxSummarized {
				fmt.Fprintf(table, "allowed_ips of project %s: %s\n", projectlookup.Describe(pol, id), list)
			}
		}
	}
	if more := count - maxSummarized; more > 0 {
		fmt.Fprintf(table, "and %d more %s with allowed_ips\n", more, humanize.Plural(more, "project"))
	}
}
