package report

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// Limit is a rate limit for a Trial to simulate.
type Limit struct {
	Field  string // name of the policy field
	Number int64
}

// LimitFields lists the fields offered in menus. A Trial supports other periods too.
var LimitFields = []string{
	limitdef.RequestsPerMinute, limitdef.CallerPerMinute, limitdef.IPPerMinute,
	"requests_per_second", "requests_per_10s", "requests_per_15m", "requests_per_hour",
	"caller_requests_per_second", "caller_requests_per_10s", "caller_requests_per_15m", "caller_requests_per_hour",
}

// LimitChoices is a human-readable list of the fields that a Trial supports.
const LimitChoices = "requests_per_minute, caller_requests_per_minute and ip_requests_per_minute, " +
	"or the first two with another period, like requests_per_hour or caller_requests_per_10s"

// CanTry reports whether a Trial supports field. A daily limit is supported only if it's on a route. Other daily limits
// count only billable requests, and events don't say whether a request was billable.
func CanTry(field string, onRoute bool) bool {
	window := limitdef.OnRoute(field)
	return field == limitdef.IPPerMinute || (window.Unit == limitdef.Requests && (onRoute || window.Period < limitdef.Day))
}

// ParseLimit parses text like requests_per_minute=300. onRoute is true if the limit applies to a single route. The
// error completes the sentence "NAME must be ...".
func ParseLimit(text string, onRoute bool) (Limit, error) {
	field, number, _ := strings.Cut(text, "=")
	field = strings.TrimSpace(field)

	if !CanTry(field, onRoute) {
		choices := "FIELD=NUMBER, with one of the fields " + LimitChoices
		if limitdef.OnRoute(field).IsLevel() {
			choices += "; limits on credits and on concurrent requests can't be tested"
		} else if strings.HasSuffix(field, "_per_day") || strings.HasSuffix(field, "_per_month") {
			choices += "; to test a route's daily limit, add --route; for a project's daily or monthly quota, see gateway usage"
		} else if mistake := limitdef.Mistake(field, true); mistake != "" {
			choices += "; " + mistake
		}
		return Limit{}, errors.New(choices)
	}

	n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
	if err != nil || n < 1 {
		return Limit{}, fmt.Errorf("a field and a whole number above 0, like %s=300", field)
	}
	return Limit{field, n}, nil
}

func (l Limit) String() string { return fmt.Sprintf("%s=%d", l.Field, l.Number) }

// Period returns the length of the limit's windows. It's 0 for the zero Limit.
func (l Limit) Period() time.Duration { return limitdef.Of(l.Field).Period }

// MinSpan returns the minimum time range for a trial: two windows, because a shorter range might not contain a complete one.
func (l Limit) MinSpan() time.Duration { return 2 * l.Period() }

// IsPerMinute reports whether the limit uses one-minute windows.
func (l Limit) IsPerMinute() bool { return l.Period() == time.Minute }

// The kinds of sender that a limit can apply to.
const (
	SenderProject = "project"
	SenderCaller  = "caller" // a user, or a visitor with an anon key
	SenderVisitor = "visitor"
)

var senders = map[limitdef.Owner]string{limitdef.Project: SenderProject, limitdef.Caller: SenderCaller, limitdef.Address: SenderVisitor}

// Sender returns the kind of sender that the limit applies to.
func (l Limit) Sender() string { return senders[limitdef.Of(l.Field).Owner] }

// counter identifies one of a limit's counters.
type counter struct {
	Label
	scope string // gateway name, for per-IP limits, which each gateway counts separately
	realm string // token issuer, to tell apart users with the same id
	part  int64  // time partition for periods under a minute; see windowOf
}

// counterOf returns the counter for a request and whether the limit applies to the request.
func (l Limit) counterOf(e *audit.Event) (c counter, applies bool) {
	kind := auth.Kind(e.CredentialKind)
	hasIdentity := kind != "" && kind != auth.Platform && e.ProjectID != ""

	switch l.Sender() {
	case SenderVisitor:
		isVisitor := !hasIdentity || kind == auth.Anon
		return counter{Label: Label{Name: visitor(e.Client)}, scope: e.Gateway}, isVisitor && e.Method != http.MethodOptions
	case SenderCaller:
		c = counter{Label: Label{Name: e.UserID, ProjectID: e.ProjectID}, realm: "user " + e.Issuer}
		if kind == auth.Anon || e.UserID == "" {
			c = counter{Label: Label{Name: visitor(e.Client), ProjectID: e.ProjectID}}
		}
		return c, hasIdentity && kind != auth.ServiceRole
	}
	return counter{Label: Label{Name: e.ProjectID, ProjectID: e.ProjectID}}, hasIdentity
}

// windowOf returns the index of the window in which a request arrived. Periods under a minute produce too many windows
// for one sorted list. Their windows are therefore partitioned across several counters, and part identifies the
// partition.
func (l Limit) windowOf(e *audit.Event) (window int32, part int64) {
	const windowsPerPart = 1 << 14

	period := l.Period()
	number := timeOf(e).Unix() / int64(period/time.Second)
	if period < time.Minute {
		part = number / windowsPerPart
	}
	return int32(number), part //nolint:gosec // it only has to tell windows apart, so it may wrap around
}

// mayApplyTo reports whether the limit may count some of a summary's requests.
func (l Limit) mayApplyTo(summary *audit.Event) bool {
	return l.Field == limitdef.IPPerMinute || summary.ProjectID != ""
}

// visitor returns an IPv4 address as it is, and an IPv6 address as its /64.
func visitor(client string) string {
	address, err := netip.ParseAddr(client)
	if err != nil || address.Is4() {
		return client
	}

	counted := clientconn.Client(address)
	if network, _ := counted.Prefix(64); counted.Is6() && network.Addr() == counted {
		return network.String()
	}
	return counted.String()
}
