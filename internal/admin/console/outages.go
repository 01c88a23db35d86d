package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/health"
)

// namedReplaced is how many of the entries that an outage replaces its own entry names.
const namedReplaced = 8

// The titles of the console's own entries about what it can't read.
const (
	storeUnread   = "The store isn't available"
	historyUnread = "This page is incomplete"
	fleetUnread   = "Trouble at other gateways may be missing"
	usageUnread   = "Projects at a limit may be missing"
	keysUnread    = "Expired keys may be missing"
)

// outage says what an entry means for customers, and which other entries follow from the same cause. Entries are known
// by the start of their titles, because that is all that another gateway reports.
type outage struct {
	title    string
	advice   string // what customers get meanwhile, and where to find help
	replaces func(Trouble) bool
}

// outages has a cause before its consequences. An entry that isn't listed is never merged, like that of a registry that
// lacks confirmed changes.
var outages = []outage{
	{
		health.LeasesNotPutBack,
		"Lock requests at that gateway get 503 meanwhile. See docs/outages.md#messages-about-redis",
		followsFromRecovery,
	},
	{
		health.ReleasesNotPutBack,
		"See docs/outages.md#messages-about-redis",
		followsFromRecovery,
	},
	{health.StoreUnavailable, storeAdvice, followsFromStore},
	{storeUnread, storeAdvice, followsFromStore},
	{
		health.StoreFull,
		"Meanwhile, requests for new locks get 503. See docs/outages.md#a-server-is-full",
		followsFromRecords,
	},
	{
		health.RegistryNeverRead,
		"See docs/outages.md#the-registry-is-down",
		followsFromRecords,
	},
	{
		health.RegistryUnread,
		"Meanwhile, known customers and keys work, but sign-ups and revocations don't. See docs/outages.md#the-registry-is-down",
		followsFromRecords,
	},
	{health.RegistryUnwritten, "See docs/outages.md#the-registry-is-down", followsFromRecords},
	{health.UsageUnwritten, recordsAdvice, followsFromRecords},
	{health.HistoryUnwritten, recordsAdvice, followsFromRecords},
	{historyUnread, "", followsFromRecords},
	{fleetUnread, "", followsFromRecords},
	{usageUnread, "", followsFromRecords},
	{health.RouteFailing, "See docs/outages.md#a-route-fails", func(t Trouble) bool { return t.Kind == upstreamKind }},
	{health.CustomersRefused, "See docs/outages.md#most-customers-are-refused", nil},
	{health.KeysOf, "Meanwhile, tokens whose key the gateway hasn't fetched get 503. " + otherAdvice, nil},
}

const (
	storeAdvice = "Meanwhile, holders keep their locks until their leases end, and requests to the API are forwarded unless they need the store. " +
		"See docs/outages.md#when-the-store-is-down"
	recordsAdvice = "Meanwhile, customers are served, unless their policy says when_usage_unavailable: refuse. " +
		"See docs/outages.md#records-cant-be-written"
	otherAdvice = "See docs/outages.md#other-notices"
)

// startsWith reports whether the entry has one of the titles above or of package health, or the start of one.
func (t Trouble) startsWith(title string) bool { return strings.HasPrefix(t.Title, sentence(title)) }

func startsWith(titles ...string) func(Trouble) bool {
	return func(t Trouble) bool { return slices.ContainsFunc(titles, t.startsWith) }
}

var (
	followsFromRecovery = startsWith(health.StoreUnavailable, storeUnread)
	followsFromRecords  = startsWith(health.UsageUnwritten, health.HistoryUnwritten, historyUnread, fleetUnread, usageUnread, keysUnread)
	isRegistryDown      = startsWith(health.RegistryUnread, health.RegistryUnwritten, health.RegistryNeverRead)
)

// followsFromStore reports whether an entry may be due to the store's server, which often has the records and the registry too.
func followsFromStore(t Trouble) bool {
	needsStore := t.startsWith(health.RouteFailing) && strings.Contains(t.Text, health.GatewayResponded+"503")
	return needsStore || t.Title == storeUnread || isRegistryDown(t) || followsFromRecords(t)
}

// inOutages returns one entry for each outage, which names those that it replaces. It also adds advice to each entry
// that is critical.
//
// An entry is replaced only if all gateways that have it also have the outage.
func inOutages(all []Trouble) []Trouble {
	all = slices.Clone(all)
	for _, o := range outages {
		if i := slices.IndexFunc(all, startsWith(o.title)); i >= 0 && o.replaces != nil {
			all = replaceConsequences(all, i, o.replaces)
		}
	}

	for i, t := range all {
		all[i].Text = t.explained()
	}
	return all
}

// replaceConsequences removes the entries that follow from the one at an index.
func replaceConsequences(all []Trouble, index int, follows func(Trouble) bool) (kept []Trouble) {
	cause := &all[index]
	isReplaced := make([]bool, len(all))
	for i, t := range all {
		isElsewhere := slices.ContainsFunc(t.at, func(name string) bool { return !slices.Contains(cause.at, name) })
		if i != index && follows(t) && !isElsewhere {
			isReplaced[i] = true
			if t.Title != storeUnread { // it says nothing new
				cause.replaced = append(cause.replaced, t.Title)
			}
			cause.replaced = append(cause.replaced, t.replaced...)
		}
	}

	for i, t := range all {
		if !isReplaced[i] {
			kept = append(kept, t)
		}
	}
	return kept
}

// explained returns the entry's text, followed by the entries that it has replaced, and by advice.
func (t Trouble) explained() string {
	parts := []string{t.Text}
	if len(t.replaced) > 0 {
		var named []string
		for _, title := range t.replaced[:min(len(t.replaced), namedReplaced)] {
			named = append(named, strings.ToLower(title[:1])+title[1:])
		}
		if more := len(t.replaced) - len(named); more > 0 {
			named = append(named, fmt.Sprintf("and %d more", more))
		}
		parts = append(parts, "Also: "+strings.Join(named, "; "))
	}

	if t.severity() == health.Critical {
		advice := ""
		if i := slices.IndexFunc(outages, func(o outage) bool { return t.startsWith(o.title) }); i >= 0 {
			advice = outages[i].advice
		}
		if advice != "" || !strings.Contains(t.Text, "docs/") {
			parts = append(parts, cmp.Or(advice, otherAdvice))
		}
	}
	return joinSentences(parts)
}

// joinSentences puts a period between parts that lack one.
func joinSentences(parts []string) string {
	var text string
	for _, part := range parts {
		endsSentence := strings.HasSuffix(text, ".") || strings.HasSuffix(text, `."`)
		switch {
		case text == "":
			text = part
		case endsSentence:
			text += " " + part
		default:
			text += ". " + part
		}
	}
	return text
}
