package policy

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/setup/input"
)

var (
	// surrogates matches a run of escaped UTF-16 surrogates, such as \ud83c\udf55.
	surrogates = regexp.MustCompile(`\\u[dD][89a-fA-F]..(\\u[dD][89a-fA-F]..)*`)

	// rawCharacters escapes the characters that JSON allows in a string but the YAML library rejects or counts as line breaks.
	rawCharacters = strings.NewReplacer("\u2028", `\u2028`, "\u2029", `\u2029`, "\ufffe", `\ufffe`, "\uffff", `\uffff`)

	// nextLine matches one more such line break. YAML reads it as a space, so escaping it would change a valid policy.
	nextLine = regexp.MustCompile(` *\x{85} *`)

	jsonObjectStart = regexp.MustCompile(`^\s*\{\s*"`)
)

// jsonAsYAML rewrites valid JSON for the YAML library. Every value stays on its line, so messages cite the lines of the
// user's file. Decoding and re-encoding the document would lose the line numbers and hide duplicate fields.
func jsonAsYAML(data []byte) []byte {
	text := strings.ReplaceAll(string(data), `\\`, `\x5c`) // so that the text after a backslash isn't mistaken for an escape
	text = surrogates.ReplaceAllStringFunc(text, yamlEscapes)
	text = rawCharacters.Replace(text)
	if strings.Contains(text, "\u0085") { // much faster than the regular expression
		text = nextLine.ReplaceAllString(text, " ")
	}

	// Without a document marker, the opening brace could begin a key, so the library would buffer every token in the file.
	// The brace must be on the marker's line, so move it ahead of any blank lines.
	if blank, rest, isObject := strings.Cut(text, "{"); isObject && strings.TrimSpace(blank) == "" {
		return []byte("--- {" + blank + rest)
	}
	return []byte("--- " + text)
}

// yamlEscapes converts JSON escapes to YAML escapes. An unpaired surrogate becomes U+FFFD, as in encoding/json.
func yamlEscapes(escapes string) string {
	var decoded string
	_ = json.Unmarshal([]byte(`"`+escapes+`"`), &decoded) // never fails: the escapes come from valid JSON
	return strings.Trim(strconv.QuoteToASCII(decoded), `"`)
}

// hasBoundedStrings reports whether every key and value under n would fit on a line, and records an error for the first
// that wouldn't. A longer route path, for example, takes seconds and hundreds of megabytes to process.
func (p *parser) hasBoundedStrings(n *yaml.Node) bool {
	if len(n.Value) > maxLine {
		p.errorf(n.Line, "text longer than %d bytes; shorten it", maxLine)
		return false
	}

	depth := len(p.path)
	defer func() { p.path = p.path[:depth] }()
	for i, child := range n.Content {
		if isKey := n.Kind == yaml.MappingNode && i%2 == 0; isKey {
			p.path = append(p.path[:depth], child.Value)
		}
		if !p.hasBoundedStrings(child) {
			return false
		}
	}
	return true
}

// jsonError records the JSON syntax error in a rejected file that starts like JSON, and reports whether it found one.
// The YAML error could be misleading, because it may point to an earlier long line or escape that is valid JSON.
func (p *parser) jsonError(data []byte, yamlErrorLine int) bool {
	if !jsonObjectStart.Match(data) {
		return false
	}
	data = bytes.TrimRight(data, "\n")
	invalid, found := errors.AsType[*json.SyntaxError](json.Unmarshal(data, &struct{}{}))
	if !found {
		return false
	}

	before := data[:invalid.Offset-1]
	line := input.LineAt(data, len(before))
	if line < min(yamlErrorLine, input.LineAt(data, len(data))) {
		return false // YAML accepted this line, so the file may be flow-style YAML
	}

	column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
	p.errorf(line, "invalid JSON at column %d: %w", column, invalid)
	return true
}
