package refpage

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// Fields returns a table of the members in a struct's JSON. file is the path of its source from the repository's root.
// A member's meaning is the comment after its field, or else the first paragraph of the comment above it.
func Fields(t *testing.T, file, structName string) string {
	t.Helper()
	rows := [][]string{{"Field", "Meaning"}}
	for _, field := range fieldsOf(t, file, structName) {
		if field.Tag == nil {
			continue
		}
		member, _, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("json"), ",")
		if member == "-" {
			continue
		}

		comment, _, _ := strings.Cut(cmp.Or(field.Comment.Text(), field.Doc.Text()), "\n\n")
		if comment == "" {
			t.Errorf("%s: give the field %s of %s a comment, for the manual", file, member, structName)
		}
		rows = append(rows, []string{Code(member), Sentence(strings.Join(strings.Fields(comment), " "))})
	}
	return Table(rows)
}

func fieldsOf(t *testing.T, file, structName string) []*ast.Field {
	t.Helper()
	source, err := parser.ParseFile(token.NewFileSet(), filepath.Join(Root(t), file), nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	for node := range ast.Preorder(source) {
		if declared, isType := node.(*ast.TypeSpec); isType && declared.Name.Name == structName {
			if definition, isStruct := declared.Type.(*ast.StructType); isStruct {
				return definition.Fields.List
			}
		}
	}
	t.Fatalf("%s has no struct %s", file, structName)
	return nil
}
