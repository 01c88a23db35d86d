package api

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// mappings returns every YAML mapping in the OpenAPI document, keyed by a path like /components/schemas/Limits.
func mappings(t *testing.T) map[string]map[string]any {
	t.Helper()
	var document any
	if err := yaml.Unmarshal(Document, &document); err != nil {
		t.Fatal(err)
	}

	all := map[string]map[string]any{}
	collectMappings(all, "", document)
	return all
}

func collectMappings(all map[string]map[string]any, path string, node any) {
	switch node := node.(type) {
	case map[string]any:
		all[path] = node
		for name, child := range node {
			collectMappings(all, path+"/"+name, child)
		}
	case []any:
		for i, child := range node {
			collectMappings(all, fmt.Sprintf("%s/%d", path, i), child)
		}
	}
}

// The registry leaves an omitted field unchanged, but a generated client would send the field's default and overwrite it.
func TestDocument_HasNoDefaultsInBodies(t *testing.T) {
	for path, schema := range mappings(t) {
		if value, hasDefault := schema["default"]; hasDefault && strings.Contains(path, "/properties/") {
			t.Errorf("%s has the default %v; mention it in the description instead", path, value)
		}
	}
}

// openapi-typescript gives every field the type of patternProperties, unless additionalProperties allows more. A client
// could then read a project's name, but not send it.
func TestDocument_LimitsAllowFieldsOfOtherTypes(t *testing.T) {
	got := mappings(t)["/components/schemas/Limits"]["additionalProperties"]
	if allowsAnyType, _ := got.(bool); !allowsAnyType {
		t.Errorf("the schema Limits has additionalProperties: %v, want true", got)
	}
}
