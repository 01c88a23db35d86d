package policy

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/origins"
)

const anyOrigin = "*"

// CORS specifies which origins may read a route's responses.
type CORS struct {
	Credentials bool // true if those origins may also read responses to requests sent with cookies

	written  []string // origins as written in the file
	patterns []origins.Pattern
}

// AllowsAll reports whether every origin is allowed ("*").
func (c *CORS) AllowsAll() bool { return len(c.written) == 1 && c.written[0] == anyOrigin }

// Allows reports whether a page with this Origin header may read responses.
func (c *CORS) Allows(origin string) bool { return c.AllowsAll() || origins.Match(c.patterns, origin) }

// String returns a human-readable description of c.
func (c *CORS) String() string {
	text := strings.Join(c.written, ", ")
	if c.Credentials {
		text += ", with credentials"
	}
	return text
}

func (p *parser) cors(n *yaml.Node) *CORS {
	if n.Kind != yaml.MappingNode {
		p.errorf(n.Line, "must be none, or a mapping like {origins: [https://app.example.com]}, not %s", describe(n))
		return nil
	}

	before := p.errs.count
	c := &CORS{}
	p.fields(n, fields{
		"origins":     func(n *yaml.Node) { c.written = boundedList(p, n, func(n *yaml.Node) string { return p.origin(n, c) }) },
		"credentials": func(n *yaml.Node) { c.Credentials = p.flag(n) },
	})

	switch {
	case p.errs.count > before:
	case len(c.written) == 0:
		p.errorf(n.Line, `has no origins; list them, as in origins: [https://app.example.com], or write "*" for all`)
	case slices.Contains(c.written, anyOrigin) && !c.AllowsAll():
		p.errorf(n.Line, `"*" allows every origin, so the others have no effect; write either "*" or the others`)
	case c.AllowsAll() && c.Credentials:
		p.errorf(n.Line, `"*" with credentials would let every site act as your users; list your origins`)
	}
	return c
}

// origin parses an origin pattern, adds it to c and returns it as written.
func (p *parser) origin(n *yaml.Node, c *CORS) string {
	if n.Value == anyOrigin {
		return anyOrigin
	}

	pattern, err := origins.Parse(n.Value)
	switch {
	case variable.MatchString(n.Value):
		p.errorf(n.Line, variableAdvice)
	case err != nil:
		p.errorf(n.Line, "%w", err)
	case pattern.IsPublic():
		p.warnf(n.Line, "anyone can host a site that matches %.100s; list your own sites instead", n.Value)
	}
	c.patterns = append(c.patterns, pattern)
	return n.Value
}
