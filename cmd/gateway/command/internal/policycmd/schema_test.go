package policycmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

type schemaNode = map[string]any

// resolve follows a node's $ref, if it has one.
func resolve(t *testing.T, root, node schemaNode) schemaNode {
	t.Helper()
	ref, isRef := node["$ref"].(string)
	if !isRef {
		return node
	}

	node = root
	for name := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
		if node, _ = node[name].(schemaNode); node == nil {
			t.Fatalf("policy.schema.json has no %s", ref)
		}
	}
	return node
}

// parserFields returns the fields that the parser accepts at the %s in a policy template. It reads them from the parser's
// error for an unknown field.
func parserFields(t *testing.T, template string) []string {
	t.Helper()
	_, err := policy.Parse("policy.yaml", fmt.Appendf(nil, template, "{zzzzzz: 1}"))
	list := regexp.MustCompile(`(?m)zzzzzz: unknown field.* here you can use (.+)$`).FindStringSubmatch(fmt.Sprint(err))
	if list == nil {
		t.Fatalf("policy.schema.json has fields at %s, but the parser lists none: %v", template, err)
	}
	return regexp.MustCompile(`, | or `).Split(list[1], -1)
}

func TestPolicySchema_DescribesEveryParserField(t *testing.T) {
	var root schemaNode
	if err := json.Unmarshal([]byte(schema), &root); err != nil {
		t.Fatal(err)
	}

	// visit checks a node and its descendants. The template is a policy with %s in place of the node's value.
	var visit func(value any, template string)
	visit = func(value any, template string) {
		node, _ := value.(schemaNode)
		node = resolve(t, root, node)
		if fields, has := node["properties"].(schemaNode); has {
			if got, want := slices.Sorted(maps.Keys(fields)), parserFields(t, template); !slices.Equal(got, want) {
				t.Errorf("update policy.schema.json: at %s,\nit has the fields %q,\nand the parser has %q", template, got, want)
			}
			for name, field := range fields {
				if child, _ := field.(schemaNode); resolve(t, root, child)["description"] == nil {
					t.Errorf("policy.schema.json: %s at %s has no description", name, template)
				}
				visit(field, fmt.Sprintf(template, "{"+name+": %s}"))
			}
		}

		for keyword, around := range map[string]string{"additionalProperties": "{/key: %s}", "items": "[%s]"} {
			if child, has := node[keyword].(schemaNode); has {
				visit(child, fmt.Sprintf(template, around))
			}
		}
		for _, keyword := range []string{"allOf", "anyOf"} {
			choices, _ := node[keyword].([]any)
			for _, choice := range choices {
				visit(choice, template)
			}
		}
	}
	visit(root, "%s")
}
