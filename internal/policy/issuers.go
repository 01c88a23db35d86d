package policy

import (
	"maps"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/input"
)

// maxIssuers limits the number of key sets that a gateway has to keep refreshing.
const maxIssuers = 1000

// Issuers returns the issuers in file order. The caller must not modify them.
func (p *Policy) Issuers() []auth.Issuer { return p.orDefault().issuers }

func (p *parser) issuers(n *yaml.Node) {
	p.mapping(n, func(key, value *yaml.Node) {
		before := p.errs.count
		issuer := p.issuer(key, value)
		if err := issuer.Check(); err != nil && p.errs.count == before { // don't report an invalid field twice
			p.errorf(key.Line, "%w", err)
		}

		p.policy.issuers = append(p.policy.issuers, issuer)
		if len(p.policy.issuers) == maxIssuers+1 {
			p.errorf(key.Line, "more than %d issuers; remove some", maxIssuers)
		}
	})
}

// issuer parses an issuer, which contains either a list of rules or the inline fields of a single rule.
func (p *parser) issuer(key, value *yaml.Node) auth.Issuer {
	issuer := auth.Issuer{Name: p.exact(key), Line: key.Line}
	own := auth.IssuerRule{Role: auth.AuthUser, Line: key.Line}
	ofRule := p.ruleFields(&own)
	known := fields{
		"jwks_url":  func(n *yaml.Node) { issuer.JWKSURL = p.keySetURL(n) },
		"jwks_file": func(n *yaml.Node) { issuer.JWKSFile = p.keySetFile(n) },
		"rules":     func(n *yaml.Node) { issuer.Rules = p.rules(n) },
	}
	maps.Copy(known, ofRule)

	var inlineKeys []*yaml.Node // rule fields that appear directly under the issuer
	p.mapping(value, func(key, value *yaml.Node) {
		if ofRule[key.Value] != nil {
			inlineKeys = append(inlineKeys, key)
		}
		p.field(key, value, known)
	})

	if issuer.Rules == nil {
		p.warnAboutRule(own)
		p.checkPublicIssuer(issuer.Name, own)
		return withRule(issuer, own)
	}

	for _, key := range inlineKeys {
		p.errorf(key.Line, "%s can't be combined with rules, because rules don't inherit fields; move it into each rule that needs it", key.Value)
	}
	for _, rule := range issuer.Rules {
		p.checkPublicIssuer(issuer.Name, rule)
	}
	issuer.Disabled = len(issuer.Rules) == 0
	return issuer
}

func withRule(issuer auth.Issuer, rule auth.IssuerRule) auth.Issuer {
	issuer.Audiences = rule.Audiences
	issuer.AnyAudience = rule.AnyAudience
	issuer.Subjects = rule.Subjects
	issuer.Claims = rule.Claims
	issuer.Scopes = rule.Scopes
	issuer.Project = rule.Project
	issuer.ProjectClaim = rule.ProjectClaim
	issuer.Role = rule.Role
	issuer.Permissions = rule.Permissions
	issuer.Disabled = rule.Disabled
	return issuer
}

func (p *parser) keySetURL(n *yaml.Node) string {
	address := p.exact(n)
	if _, err := auth.ParseKeyURL(address); err != nil && address != "" {
		p.errorf(n.Line, "%w", err)
	}
	return address
}

// keySetFile parses jwks_file. A relative path is resolved against the policy's directory so that every command finds
// the same file.
func (p *parser) keySetFile(n *yaml.Node) string {
	before := p.errs.count
	path := p.exact(n)
	if p.errs.count > before {
		return path
	}

	if err := input.CheckLiteral(path); err != nil {
		p.errorf(n.Line, "%w", err)
	} else if strings.Contains(path, "://") {
		p.errorf(n.Line, "is a URL; write the path of a file, or use jwks_url")
	}

	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(p.file), path)
}
