package keyimport

import (
	"encoding/csv"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/setup/input"
)

// FuzzRead checks that a file parses the same with a byte order mark and CRLF, and that no error includes a key.
func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		"project,key,permissions,expires_at,revoked\nacme,KEY,\"a,b\",2100-01-31T11:00:00Z,false\n",
		"sep=;\nKeys, January\n;Project;Key;Expires At\n\n;acme;KEY;Sun 31st Jan 2100 9:00 PM +01\n",
		"project|key|permissions\nacme|KEY|[\"a\",\"b\"]\n", "project\tkey\tlabel\n\"acme\"\tKEY\t\"a\nb\"\n",
		"acme,KEY\n", "project,KEY\n", "project,sha256\nacme,KEY\n", "project,key,role\nacme,KEY,KEY\n", "project,key\nacme,\"KEY\n", "",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, file string) {
		rows, err := read(file)
		if strings.Contains(explain(err), key) {
			t.Errorf("%q: got %s, want an error without the key", file, explain(err))
		}
		if _, notText := input.CheckText([]byte(file)); notText != nil || strings.Contains(file, "\r") {
			return
		}

		saved, savedErr := read("\ufeff" + strings.ReplaceAll(file, "\n", "\r\n"))
		if !reflect.DeepEqual(saved, rows) || explain(savedErr) != explain(err) {
			t.Errorf("%q with a byte order mark and CRLF: got %+v and %s, want %+v and %s", file, saved, explain(savedErr), rows, explain(err))
		}
	})
}

// FuzzReadExport writes two keys with encoding/csv. Whatever their labels contain, Read must either report a mistake or
// return both keys, each with its own cells.
func FuzzReadExport(f *testing.F) {
	const separators = ",;\t|"
	for i := range uint8(len(separators)) {
		for _, label := range []string{"", "plain", `5" disk`, `"`, "a,b;c|d", " padded ", "two\nlines", "project,key"} {
			f.Add(i, label, label)
		}
	}

	f.Fuzz(func(t *testing.T, separator uint8, first, second string) {
		table := [][]string{{"project", "label", "key", "revoked"}, {"acme", first, key + "1", "false"}, {"globex", second, key + "2", "true"}}
		var file strings.Builder
		writer := csv.NewWriter(&file)
		writer.Comma = rune(separators[int(separator)%len(separators)])
		if err := writer.WriteAll(table); err != nil {
			t.Fatal(err)
		}

		parsed, err := Read(strings.NewReader(file.String()))
		if err != nil {
			if first == "plain" && second == "plain" {
				t.Errorf("%q: got %s, want no error", &file, explain(err))
			}
			return
		}
		if len(parsed.Rows) != 2 {
			t.Fatalf("%q: got %+v, want two rows", &file, parsed.Rows)
		}
		for i, row := range parsed.Rows {
			want := table[i+1]
			if row.project != want[0] || row.id != issuedkey.HashOf([]byte(want[2])).ID() || fmt.Sprint(row.revoked) != want[3] {
				t.Errorf("%q: got %+v, want %q", &file, row, want)
			}
			isNormalized := strings.ContainsAny(want[1], "\r\ufeff") // see input.Text
			if label := (cells{labelColumn: input.Trim(want[1])}).get(labelColumn); !isNormalized && *row.adoption.Label != label {
				t.Errorf("%q: got the label %q, want %q", &file, *row.adoption.Label, label)
			}
		}
	})
}

// explain returns everything that the command prints for an error.
func explain(err error) string {
	mistakes, _ := errors.AsType[Mistakes](err)
	return fmt.Sprint(err, []Mistake(mistakes))
}
