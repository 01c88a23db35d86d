package console

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy"
)

// maxEditedPolicy is the size in bytes of the largest policy file that a page will parse.
const maxEditedPolicy = 256 << 10

// PolicyEdit is a suggested change to the policy file. It's zero if the file is too large or can't be edited by pasting
// a few lines, for example because it uses YAML flow style or anchors.
type PolicyEdit struct {
	Line    int  // 1-based line to replace or insert after; 0 for an empty file
	Replace bool // true to replace the line, false to insert below it
	Text    string
}

// setLimit returns the edit that sets a project's limit in the text of a policy file. The edit has to be tailored to
// the file, because pasting a generic snippet could produce duplicate keys or inconsistent indentation, which YAML
// rejects.
func setLimit(text string, project uuid.UUID, field string, quota int64) PolicyEdit {
	var document yaml.Node
	if len(text) > maxEditedPolicy || yaml.Unmarshal([]byte(text), &document) != nil {
		return PolicyEdit{}
	}

	keys := []string{"projects", project.String(), field}
	edit := PolicyEdit{Text: nested(keys, 0, quota)}
	if len(document.Content) > 0 {
		edit = setValue(document.Content[0], keys, quota)
	}

	// Verify the edit by applying it and parsing the result. YAML nodes don't record where they end, so the line number
	// can be wrong after a multi-line value.
	edited, err := policy.Parse("", []byte(edit.apply(text)))
	if edit.Text == "" || err != nil || explain(edited, project, field).Value != strconv.FormatInt(quota, 10) {
		return PolicyEdit{}
	}
	return edit
}

// setValue returns the edit that sets the value at the given key path within mapping.
func setValue(mapping *yaml.Node, keys []string, quota int64) PolicyEdit {
	isBlock := mapping.Kind == yaml.MappingNode && mapping.Style&yaml.FlowStyle == 0
	if !isBlock || len(keys) == 0 {
		return PolicyEdit{}
	}

	indent := mapping.Content[0].Column - 1
	key, value := lookUp(mapping, keys[0])
	switch {
	case key == nil: // add the missing key at the end of the mapping
		return PolicyEdit{Line: lastLine(mapping), Text: nested(keys, indent, quota)}
	case value.Anchor != "" || value.Kind == yaml.AliasNode: // the value is shared with other entries through a YAML anchor
		return PolicyEdit{}
	case len(value.Content) == 0: // the value is a scalar or empty, so replace its line
		return PolicyEdit{Line: key.Line, Replace: true, Text: nested(keys, indent, quota)}
	}
	return setValue(value, keys[1:], quota)
}

// lookUp returns the named entry in mapping, or nil. It ignores case, as the policy does for project ids.
func lookUp(mapping *yaml.Node, name string) (key, value *yaml.Node) {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if strings.EqualFold(pair[0].Value, name) {
			return pair[0], pair[1]
		}
	}
	return nil, nil
}

// lastLine returns the line on which the last value of a node begins.
func lastLine(n *yaml.Node) int {
	if len(n.Content) == 0 {
		return n.Line
	}
	return lastLine(n.Content[len(n.Content)-1])
}

// nested formats keys as nested YAML mappings, one key per line, and assigns value to the innermost key.
func nested(keys []string, indent int, value int64) string {
	lines := make([]string, len(keys))
	for i, key := range keys {
		lines[i] = strings.Repeat(" ", indent+2*i) + key + ":"
	}
	return fmt.Sprintf("%s %d", strings.Join(lines, "\n"), value)
}

// apply returns the text of the policy file after the edit.
func (e PolicyEdit) apply(text string) string {
	lines := strings.Split(text, "\n")
	end := min(e.Line, len(lines)) // e.Line can be too high, since the YAML parser also counts Unicode line breaks
	kept := end
	if e.Replace {
		kept--
	}
	return strings.Join(slices.Replace(lines, kept, end, e.Text), "\n")
}
