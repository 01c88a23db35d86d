package api

import (
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/testkit/refpage"
)

func TestReference_Errors(t *testing.T) {
	var document struct {
		Components struct {
			Schemas struct {
				Code struct {
					Enum         []string
					Descriptions map[string]string `yaml:"x-enumDescriptions"`
				} `yaml:"Code"`
			}
		}
	}
	if err := yaml.Unmarshal(Document, &document); err != nil {
		t.Fatal(err)
	}
	codes := document.Components.Schemas.Code
	if len(codes.Descriptions) > len(codes.Enum) {
		t.Errorf("openapi.yaml describes %d codes, but its enum has only %d", len(codes.Descriptions), len(codes.Enum))
	}

	var rows [][]string
	for _, code := range codes.Enum {
		status, meaning, _ := strings.Cut(codes.Descriptions[code], ": ")
		if len(status) != 3 {
			t.Errorf(`openapi.yaml: describe %s in x-enumDescriptions, like "404: The path leads nowhere."`, code)
		}
		rows = append(rows, []string{status, refpage.Code(code), meaning})
	}
	slices.SortFunc(rows, slices.Compare)

	rows = slices.Insert(rows, 0, []string{"Status", "Code", "Meaning"})
	refpage.Check(t, "errors.md", map[string]string{"codes": refpage.Table(rows)})
}
