package policy

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/setup/reload"
)

// maxMessages is the maximum number of errors to report, and also the maximum number of warnings. A file in the wrong
// format could otherwise produce a message for every project.
const maxMessages = 20

// Read reads a policy file of at most 64 MiB. It returns any error from [reload.Read] or [Parse].
func Read(path string) (*Policy, error) {
	data, err := reload.Read(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, data)
}

// Parse parses a policy file. Unknown fields are errors. An empty file is an error too, because loading it would
// silently lift every limit and suspension.
//
// The returned error joins all the problems found, each with its file name, line and field. If there is a YAML syntax
// error, nothing else is reported.
func Parse(name string, data []byte) (*Policy, error) {
	policy := &Policy{file: name, version: fmt.Sprintf("%.6x", sha256.Sum256(data)), fields: map[string]int{}}
	p := parser{file: name, policy: policy, planUses: map[string]location{}, ipLists: map[*yaml.Node]*IPList{}}
	if root := p.document(input.Text(data)); root != nil {
		p.checkAnchors(root, map[string]int{})
		p.checkRepeatedMerges(root, &parser{})
		p.sections(root)
		p.checkPlans()
		p.limitRoutes()
		p.inheritThrottles()
		p.checkThrottleCounts()
		p.revokeMisplaced()
		p.checkLimits()
		p.checkUnlisted()
		p.requireUnlistedChoice()
	}

	if p.errs.count > 0 {
		return nil, errors.Join(p.errs.list(name, "errors")...)
	}

	policy.warnings = p.warnings
	return policy, nil
}

// parser walks the YAML tree by hand, because the library's decoder takes quadratic time in the number of keys in a
// map. With that decoder, parsing 100,000 projects would take minutes instead of a second.
type parser struct {
	file     string
	policy   *Policy
	path     []string // keys that lead to the current field
	inBraces bool     // true if the current field is in a flow-style mapping

	errs, warnings messages

	expanded      int                    // number of values visited, with aliases expanded
	planUses      map[string]location    // the first use of each plan, which may come before its definition
	ipLists       map[*yaml.Node]*IPList // cache of parsed IP lists
	misplaced     []pastedKey            // revoked keys listed under the wrong project
	limitSections []limitSection         // every place in the file that sets limits

	routeLimits []routeLimit // per-route limits, which may appear before the routes are defined
}

func (p *parser) sections(root *yaml.Node) {
	known := fields{
		"default":  func(n *yaml.Node) { p.policy.defaults = p.sharedLimits(n, "") },
		"plans":    p.plans,
		"projects": p.projects,
		"routes":   p.routes,
		"issuers":  p.issuers,

		"unlisted_projects": func(n *yaml.Node) { p.policy.deniesUnlisted = oneOf(p, n, "allow", "deny") == "deny" },
		"blocked_ips":       func(n *yaml.Node) { p.policy.blockedIPs = p.blockedIPs(n) },
		"error_format":      func(n *yaml.Node) { p.policy.nestsErrors = oneOf(p, n, "flat", "nested") == "nested" },
		"response_headers":  p.responseHeaders,
		"compress":          func(n *yaml.Node) { p.policy.compresses = p.flag(n) },
		"send_real_ip":      func(n *yaml.Node) { p.policy.sendsRealIP = p.flag(n) },
		"send_plan":         func(n *yaml.Node) { p.policy.sendsPlan = p.flag(n) },
		"rate_limit_reset":  func(n *yaml.Node) { p.policy.resetsInSeconds = oneOf(p, n, "unix", "seconds") == "seconds" },
	}
	p.mapping(root, func(key, value *yaml.Node) {
		if !strings.HasPrefix(key.Value, "x-") { // keys that begin with x- only hold anchors, as in Compose files
			p.field(key, value, known)
		}
	})
}

// location is the prefix of a message: the file, line and field.
type location string

func (p *parser) at(line int) location { return locationOf(p.file, line, p.path...) }

func locationOf(file string, line int, path ...string) location {
	where := file
	if line > 0 {
		where += ":" + strconv.Itoa(line)
	}

	separator := ": "
	for _, name := range path {
		where += fmt.Sprintf("%s%.100s", separator, name) // truncate so that a pasted credential is never shown in full
		separator = "."
	}

	if strings.ContainsFunc(where, unprintable) {
		where = strconv.Quote(where) // otherwise a line break in a YAML key would make one error look like two
	}
	return location(where)
}

func (p *parser) errorf(line int, format string, args ...any) {
	p.errs.add(p.at(line), format, args...)
}

func (p *parser) warnf(line int, format string, args ...any) {
	p.warnings.add(p.at(line), format, args...)
}

// messages keeps the first maxMessages messages but counts them all.
type messages struct {
	first []error
	count int
}

func (m *messages) add(where location, format string, args ...any) {
	m.count++
	if m.count <= maxMessages {
		m.first = append(m.first, fmt.Errorf("%s: %w", where, fmt.Errorf(format, args...)))
	}
}

func (m *messages) list(file, kind string) []error {
	if more := m.count - maxMessages; more > 0 {
		return append(m.first, fmt.Errorf("%s: and %d more %s", file, more, kind))
	}
	return m.first
}
