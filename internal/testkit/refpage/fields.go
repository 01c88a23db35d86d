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

// Fields returns a table of a struct's JSON fields. file is the struct's source file, relative to the repository root.
// Each description comes from the field's trailing comment, or else from the first paragraph of its doc comment.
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
