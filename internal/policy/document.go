package policy

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// These limits bound the YAML library's memory use. The library needs a few hundred bytes per value. It needs far more
// for a long line that starts with a bracket, because it scans ahead through the whole line in search of a colon.
const (
	maxLine   = 64 << 10 // bytes per line, or per string in JSON, which programs usually write on one line
	maxValues = 1 << 20  // number of values, as estimated by isBounded
)

// isBounded reports whether the YAML library can parse data in a reasonable amount of time and memory.
func (p *parser) isBounded(data []byte, isJSON bool) bool {
	var values, number int
	for line := range bytes.Lines(data) {
		number++
		values++
		for _, next := range []string{",", "[", "{", "- ", "? ", "\u0085", "\u2028", "\u2029"} {
			values += bytes.Count(line, []byte(next))
		}

		switch {
		case len(line) > maxLine && !isJSON:
			if !p.jsonError(data, number) {
				p.errorf(number, "line longer than %d bytes; put each list item on its own line", maxLine)
			}
			return false
		case values > maxValues:
			p.errorf(number, "the file has more than %d values; make it smaller", maxValues)
			return false
		}
	}
	return true
}

// document parses data as a single YAML document and returns its root, or nil on error.
func (p *parser) document(data []byte) *yaml.Node {
	if line, err := input.CheckText(data); err != nil {
		p.errorf(line, "%w", err)
		return nil
	}

	isJSON := json.Valid(data)
	if !p.isBounded(data, isJSON) {
		return nil
	}

	toYAML := tagComments
	if isJSON {
		toYAML = jsonAsYAML
	}

	var documents []yaml.Node
	err := yaml.Load(toYAML(data), &documents, yaml.WithAllDocuments())
	invalid, hasLine := errors.AsType[*yaml.LoadError](err)
	switch {
	case hasLine:
		p.syntaxError(data, invalid)
	case err != nil:
		p.errorf(0, "invalid YAML: %w", err)
	case !slices.ContainsFunc(documents, func(document yaml.Node) bool { return !isEmpty(document.Content[0]) }):
		p.errorf(0, "empty policy; write {} if every project should have the defaults")
	case len(documents) > 1:
		markers := "---"
		if bytes.Contains(data, []byte("\n...")) {
			markers = "... or ---"
		}
		p.errorf(documents[1].Line, "second YAML document; merge the two, without %s between them", markers)
	case documents[0].Content[0].Kind == yaml.ScalarNode:
		p.errorf(documents[0].Content[0].Line, "not a policy: it has no fields") // don't quote the text: the operator may have specified the secret file by mistake
	case !isJSON || p.hasBoundedStrings(documents[0].Content[0]):
		return documents[0].Content[0]
	}
	return nil
}

// syntaxError reports invalid YAML. It looks for a likely cause first, because the library's message describes only the symptom.
func (p *parser) syntaxError(data []byte, invalid *yaml.LoadError) {
	lines := bytes.Split(data, []byte("\n"))
	for _, number := range []int{invalid.Mark.Line, invalid.ContextMark.Line} { // ContextMark is where the value began
		if number < 1 || number > len(lines) {
			continue
		}
		blameWildcard := number == invalid.Mark.Line && failsAtWildcard(lines[number-1], invalid.Mark.Column)
		if cause := likelyCause(lines[number-1], blameWildcard); cause != "" {
			p.errorf(number, "invalid YAML: %s", cause)
			return
		}
	}

	// YAML reads a // comment as text, so the library may not fail until a later line.
	if i := slices.IndexFunc(lines, commentOnLine.Match); i >= 0 && i < invalid.Mark.Line {
		p.errorf(i+1, commentAdvice+"remove the comment")
		return
	}

	// A field with no space after its colon parses as a string, so the library doesn't fail until the next line.
	if before := invalid.Mark.Line - 1; before >= 1 && before <= len(lines) && bareField.Match(lines[before-1]) {
		p.errorf(before, "invalid YAML: %s", likelyCause(lines[before-1], false))
		return
	}

	if !p.jsonError(data, invalid.Mark.Line) {
		p.errorf(invalid.Mark.Line, "invalid YAML: %s", invalid.Message)
	}
}

// failsAtWildcard reports whether the parser stopped in a word containing a brace, such as /orders/{id} or {id}-job.
// A wildcard needs quotes only in some contexts, so finding one on the line doesn't mean it caused the error.
func failsAtWildcard(line []byte, column int) bool {
	characters := bytes.Runes(line)
	return column <= len(characters) && braceInWord.MatchString(string(characters[:column]))
}

// likelyCause describes an easily overlooked mistake in line, or returns "" if it finds none.
func likelyCause(line []byte, blameWildcard bool) string {
	first, _ := utf8.DecodeRune(bytes.TrimLeft(line, " "))
	typographic := spelling.Typographic(string(first))
	blank := syntaxAdvice(string(line))
	syntax := prose.ReplaceAll(line, []byte("x"))

	switch {
	case bytes.HasPrefix(bytes.TrimLeft(line, " -"), []byte("\t")):
		return "the line is indented with a tab; use spaces"
	case blank != "":
		return "the line " + blank
	case typographic != "":
		return "the line begins with " + typographic + "; retype it"
	case bytes.HasPrefix(line, []byte("```")):
		return "the line is a Markdown code fence; remove it"
	case isPastedLine(string(line)):
		return "in a list of IP addresses, " + pastedListAdvice
	case bareStar.Match(line):
		return `a value that begins with * needs quotes, as in ["*"]`
	case blameWildcard && bareWildcard.Match(syntax):
		return `inside braces, a route with a wildcard needs quotes, as in {"GET /orders/{id}": …}`
	case blameWildcard && bareLock.Match(syntax):
		return `a lock name with a wildcard needs quotes, as in lock: "job:{id}"`
	case bareField.Match(line), gluedBracket.Match(line):
		return "a field needs a colon and a space before its value"
	}
	return ""
}

var (
	braceInWord  = regexp.MustCompile(`(\S\{|[{}]\S+)$`)
	bareStar     = regexp.MustCompile(`^[^#"']*(: |- |\[|, )\*($|[^\w-])`)
	bareWildcard = regexp.MustCompile(`[{,] *([A-Z]+ )?/([^\s"']*/)?\{\w`)
	bareLock     = regexp.MustCompile(`(^|[\s{,])lock: +[\w.:-]*\{\w`)
	gluedBracket = regexp.MustCompile(`^[^#"']*[{,] *[a-z_]+:[[{]`) // as in {roles:[anon]}
	bareField    = regexp.MustCompile(`^\s*[a-z_]+(:[^\s/]|\s*=)[^ ]*( \S+)?$|^[^#"']*: *[\x{a0}\p{Cf}]\s*$`)
)

// noBreakSpace often appears in text copied from a web page.
const noBreakSpace = '\u00a0'
