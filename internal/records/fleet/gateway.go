package fleet

import (
	"fmt"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/health"
)

// Gateway is what a gateway says about itself. It's an element of /gateways.
type Gateway struct {
	Name          string     `json:"name"` // the same name as in the audit log
	Version       string     `json:"version"`
	PolicyVersion string     `json:"policy_version"` // empty without a policy file
	Warnings      []string   `json:"warnings"`       // current problems, then warnings about the settings
	Problems      int        `json:"problem_count"`  // number of warnings that are problems
	Instances     []Instance `json:"failing_instances"`
	Issuers       []Issuer   `json:"failing_issuers"`

	Links   map[string]string `json:"problem_links,omitempty"`       // paths of the console, by the titles of the problems that have one
	Secrets []string          `json:"secret_fingerprints,omitempty"` // as in the metric gateway_secret_info

	// RegistryChange is the number of the last change that the gateway has read. It's nil if the gateway has no registry.
	RegistryChange *int64 `json:"registry_change,omitempty"`

	// A Fleet sets the following.
	Started       time.Time `json:"started_at"`
	Reported      time.Time `json:"reported_at"`
	UptimeSeconds int64     `json:"uptime_seconds"` // for a silent gateway, the uptime at its last report
	Silent        bool      `json:"silent"`         // it has missed two reports

	withoutHeartbeat bool // the gateway is of an older release, which writes no usage heartbeat
}

// ParseProblems returns the gateway's problems, which are the first g.Problems elements of g.Warnings.
func (g Gateway) ParseProblems() (problems []health.Problem) {
	for i, text := range g.Warnings {
		if i < g.Problems {
			problem := health.Parse(text)
			problem.Link = g.Links[problem.Title]
			problems = append(problems, problem)
		}
	}
	return problems
}

// Instance is an instance of an upstream that fails, or can't be reached.
type Instance struct {
	Service string `json:"service"`
	Host    string `json:"host"`
	Address string `json:"address,omitempty"`
	State   string `json:"state"`
}

// Issuer is an issuer whose keys couldn't be fetched.
type Issuer struct {
	Name  string `json:"name"`
	Error string `json:"error"`
}

// OwnKeys is the name of the Issuer that stands for the gateway's own key set.
const OwnKeys = "GATEWAY_JWKS_URL"

// Problem describes the failure.
func (i Issuer) Problem() health.Problem {
	source := "issuer " + i.Name
	if i.Name == OwnKeys {
		source = OwnKeys
	}
	return health.Problem{Title: health.KeysOf + source + " can't be read", Details: i.Error}
}

// Limits of a report.
const (
	maxElements = 50  // maximum length of each list
	maxText     = 500 // maximum size of each text, in bytes
)

// bounded returns a copy of limited size, whose lists aren't nil.
func (g Gateway) bounded() Gateway {
	omitted := max(0, len(g.Warnings)-maxElements) + max(0, len(g.Instances)-maxElements) + max(0, len(g.Issuers)-maxElements)

	g.Warnings = first(g.Warnings)
	g.Problems = min(g.Problems, len(g.Warnings))
	g.Instances = first(g.Instances)
	g.Issuers = first(g.Issuers)
	g.Secrets = g.Secrets[:min(len(g.Secrets), maxElements)]

	for i, warning := range g.Warnings {
		g.Warnings[i] = shorten(warning)
	}
	for i, issuer := range g.Issuers {
		g.Issuers[i] = Issuer{Name: shorten(issuer.Name), Error: shorten(issuer.Error)}
	}

	if omitted > 0 {
		g.Warnings = append(g.Warnings, fmt.Sprintf("%d more warnings and failures are left out; see this gateway's service log", omitted))
	}
	return g
}

func first[T any](all []T) []T { return append([]T{}, all[:min(len(all), maxElements)]...) }

func shorten(text string) string {
	if len(text) > maxText {
		return strings.ToValidUTF8(text[:maxText], "") + "…"
	}
	return text
}
