package policy

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"
)

// People write // and /* */ comments in JSON, although neither JSON nor YAML has them. YAML would read such a comment
// and the next key ID as one item, leaving the key valid, or it would reject the file with all its revocations.

const (
	commentTag    = "!comment"
	commentAdvice = "a policy can't have // or /* comments; "

	// listPart matches one part of a JSON list of strings, other than white space: a string, a comma or a comment.
	listPart = `"(?:[^"\\\n]|\\.)*"|,|(?://|#).*\n|/\*(?:[^*]|\*+[^*/])*\*+/`
)

var (
	listParts   = regexp.MustCompile(listPart)
	revokedList = regexp.MustCompile(`(revoked_keys"?\s*:\s*\[)((?:\s|` + listPart + `)*)\]`)

	// commentOnLine matches a comment that is alone on its line or follows JSON.
	commentOnLine = regexp.MustCompile(`^([^#]*[,"\]{}])?\s*(//|/\*)\s`)

	// commentInItem matches the comments in an unquoted list item.
	commentInItem = regexp.MustCompile(`(^|\s)(//.*|/\*.*?(\*/|$))`)
)

// tagComments turns each // or /* comment in a JSON-style revoked_keys list into a separate item tagged with commentTag.
// Line numbers are preserved.
func tagComments(data []byte) []byte {
	if !bytes.Contains(data, []byte("//")) && !bytes.Contains(data, []byte("/*")) {
		return data
	}

	return revokedList.ReplaceAllFunc(data, func(list []byte) []byte {
		match := revokedList.FindSubmatch(list)
		hasComment := false
		items := listParts.ReplaceAllStringFunc(string(match[2]), func(part string) string {
			switch part[0] {
			case ',': // a comment may come before or after a comma, so drop it and add one after each item
				return ""
			case '"':
				return part + ","
			case '#':
				return " " + part
			}
			hasComment = true
			return commentTag + " " + strconv.QuoteToASCII(part) + "," + strings.Repeat("\n", strings.Count(part, "\n"))
		})

		if !hasComment {
			return list
		}
		return []byte(string(match[1]) + items + "]")
	})
}

// idsInComment warns about a tagged comment. It returns the IDs of any complete keys in the comment, and any IDs that
// follow a separator. Parsing the file as plain YAML revokes those keys, and an upgrade must not make them valid again.
func (p *parser) idsInComment(comment *yaml.Node, project uuid.UUID) (ids []string) {
	p.warnf(comment.Line, commentAdvice+"the key ids around this one are revoked, and some inside it may be too, so remove the comment")

	text := strings.ReplaceAll(withoutKeys(comment.Value), "\n", " ") // YAML joins the lines
	if parts := separator.Split(text, 2); len(parts) == 2 {
		ids = slices.DeleteFunc(splitIDs(parts[1]), func(id string) bool { return id == "" })
	}
	return append(ids, p.idsOfKeys(comment, project)...)
}

// idsBesideComment warns about a comment that YAML has made part of an unquoted item, and returns the item's IDs.
func (p *parser) idsBesideComment(item *yaml.Node) []string {
	rest := strings.TrimSpace(commentInItem.ReplaceAllString(item.Value, " "))
	if rest == "" { // YAML has joined the lines, so there is no telling where the comment ends
		p.warnf(item.Line, commentAdvice+"a key id after this one may not be revoked, so remove the comment")
		return nil
	}

	p.warnf(item.Line, commentAdvice+"the key id next to this one is revoked, but remove the comment")
	return splitIDs(rest)
}
