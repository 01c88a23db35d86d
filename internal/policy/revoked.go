package policy

import (
	"encoding/base64"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

var (
	// tokenPayload matches a complete or truncated JWT and captures its payload. JWTs start with "eyJ", the base64
	// encoding of the header's opening brace and quote.
	tokenPayload = regexp.MustCompile(`\beyJ[\w-]{10,}(?:\.([\w-]*)(?:\.[\w-]*)?)?`)
	// separator matches the delimiters between key IDs in one list item. These include " - ", because YAML joins an
	// over-indented item to the previous one, dash included.
	separator = regexp.MustCompile(`[,;\n]| - `)
)

// revokedKeys parses revoked_keys and returns the sorted IDs. If an item looks malformed, the result includes both its
// literal text and the IDs that the author probably meant. Otherwise, a formatting mistake could leave a key valid
// without anyone noticing.
func (p *parser) revokedKeys(n *yaml.Node, project uuid.UUID) (ids []string) {
	if isEmpty(n) {
		return nil
	}
	if n.Kind != yaml.SequenceNode {
		p.errorf(n.Line, "must be a list of key ids, as in [key_1], not %s", describe(n))
		return nil
	}

	p.items(n, func(item *yaml.Node) {
		if item.Tag == commentTag {
			ids = append(ids, p.idsInComment(item, project)...)
			return
		}

		id, ok := p.text(item)
		if ok && id == "" {
			p.errorf(item.Line, "empty key id; write the id, or remove it")
		}
		ids = append(ids, id)
		if strings.Contains(id, "eyJ") || strings.Contains(id, issuedkey.Marker) || strings.ContainsFunc(id, isUnusualInID) {
			ids = append(ids, p.intendedIDs(item, project)...)
		}
	})

	slices.Sort(ids)
	return ids
}

func isUnusualInID(r rune) bool {
	return r <= ' ' || r > '~' || strings.ContainsRune(`,;#"'$*^{[<%`, r)
}

// intendedIDs returns the IDs that a suspicious item was probably meant to revoke. Its warnings never quote the item,
// which may be a complete key.
func (p *parser) intendedIDs(item *yaml.Node, project uuid.UUID) []string {
	ids := splitIDs(withoutKeys(item.Value))
	typographic := spelling.Typographic(strings.Join(ids, ""))
	switch {
	case tokenPayload.MatchString(item.Value) || issuedkey.Pattern.MatchString(item.Value):
		ids = append(ids, p.idsOfKeys(item, project)...)
	case item.Style == 0 && commentInItem.MatchString(item.Value):
		ids = append(ids, p.idsBesideComment(item)...)
	case typographic != "" && !isTagged(item):
		p.warnf(item.Line, "the key id has %s, so it revokes only a key whose id has that character too; "+
			"retype the id or, if the character belongs there, put !!str before the id", typographic)
	case len(ids) > 1:
		p.warnf(item.Line, "one item has %d key ids; all are revoked, but list each one separately", len(ids))
	case !slices.Contains(ids, item.Value):
		p.warnf(item.Line, "the key id has stray characters around it; the key is still revoked, but remove the extra characters")
	case meantAs(item) == asVariable || meantAs(item) == asPattern:
		p.warnf(item.Line, "the item has a wildcard or variable, but is read as one literal key id, so it revokes no other keys; write each id in full")
	case item.Style == 0 && strings.ContainsAny(item.Value, " #$"):
		p.warnf(item.Line, "the item has a space, # or $, but is read as one key id; if that is intended, put it in quotes")
	}
	return ids
}

// idsOfKeys returns the IDs of the complete keys in item.
func (p *parser) idsOfKeys(item *yaml.Node, project uuid.UUID) (ids []string) {
	for _, key := range issuedkey.Pattern.FindAllString(item.Value, -1) {
		ids = append(ids, p.issuedID(item.Line, []byte(key))...)
	}
	for _, token := range tokenPayload.FindAllStringSubmatch(item.Value, -1) {
		if id := p.pastedID(item.Line, token[1], project); id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// withoutKeys removes complete and truncated keys from item.
func withoutKeys(item string) string {
	return tokenPayload.ReplaceAllString(issuedkey.Pattern.ReplaceAllString(item, ""), "")
}

// issuedID returns the ID of an issued key that was pasted in place of its ID, or nil if the key is incomplete.
func (p *parser) issuedID(line int, key []byte) []string {
	if !issuedkey.IsWellFormed(key) {
		p.warnf(line, partOfKey)
		return nil
	}

	id := issuedkey.HashOf(key).ID()
	p.warnf(line, "this is an issued key, not its id; it is revoked if it belongs to this project, but write %q instead", id)
	return []string{id}
}

const partOfKey = "this is only part of a key, so it revokes nothing; write the key's id, which gateway key inspect shows"

// splitIDs splits an item into key IDs. An ID may contain spaces, so spaces count as separators only if every word
// contains a digit. For example, revoking the ID "billing old" must not also revoke the ID "billing".
func splitIDs(text string) (ids []string) {
	for _, part := range separator.Split(text, -1) {
		part = input.Clean(part)
		words := strings.Fields(part)
		if slices.ContainsFunc(words, func(word string) bool { return !strings.ContainsAny(word, "0123456789") }) {
			words = []string{part}
		}
		ids = append(ids, words...)
	}
	return ids
}

// pastedKey holds the claims of a key that was pasted in place of its ID. The claims aren't verified, because the
// policy's author may revoke any ID anyway.
type pastedKey struct {
	ID      string    `json:"jti"`
	Project uuid.UUID `json:"project_id"`
}

// pastedID returns the ID in a key's payload, or "" if there is nothing to revoke in this project.
func (p *parser) pastedID(line int, payload string, project uuid.UUID) string {
	key := pastedKey{Project: project}
	data, err := base64.RawURLEncoding.DecodeString(payload)
	switch {
	case err != nil || json.Unmarshal(data, &key) != nil:
		p.warnf(line, partOfKey)
	case key.ID == "":
		p.warnf(line, "this key has no id (jti), so it can't be revoked and still works; replace the secret that signed it")
	case key.Project != project:
		p.warnf(line, "this key belongs to project %s; "+
			"it is revoked, but if that project already has an entry, list its id %.100q there instead", key.Project, key.ID)
		p.misplaced = append(p.misplaced, key)
	default:
		p.warnf(line, "this is a key, not its id; it is revoked, but write %.100q instead", key.ID)
		return key.ID
	}
	return ""
}

// revokeMisplaced takes the keys listed under the wrong project and revokes them in the right one.
func (p *parser) revokeMisplaced() {
	for _, key := range p.misplaced {
		project := p.policy.projects[key.Project]
		if i, found := slices.BinarySearch(project.revokedKeys, key.ID); !found {
			project.revokedKeys = slices.Insert(project.revokedKeys, i, key.ID)
		}
		p.policy.projects[key.Project] = project
	}
}
