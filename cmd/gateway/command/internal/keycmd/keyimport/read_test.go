package keyimport

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

const key = "0123456789abcdef-key"

// read replaces each KEY in file with key, parses the result and returns the rows with their line numbers zeroed.
func read(file string) ([]Row, error) {
	parsed, err := Read(strings.NewReader(strings.ReplaceAll(file, "KEY", key)))
	rows := parsed.Rows
	for i := range rows {
		rows[i].line = 0
	}
	return rows, err
}

func TestRead_ParsesAllExportFormatsAlike(t *testing.T) {
	const clean = "project,key,permissions,expires_at,revoked\nMüller,KEY,\"a,b\",2100-01-31T11:00:00Z,false\n"
	want, err := read(clean)
	if err != nil || len(want) != 1 || want[0].project != "Müller" || want[0].id != issuedkey.HashOf([]byte(key)).ID() ||
		fmt.Sprint(want[0].adoption.Permissions, want[0].adoption.ExpiresAt.Hour()) != "[a b] 11" {
		t.Fatalf("reading the clean file: got %+v, %v; want one row that matches the file", want, err)
	}

	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(clean, "KEY", key))
	hash := fmt.Sprintf(`\x%x`, issuedkey.HashOf([]byte(key)))
	for name, file := range map[string]string{
		"UTF-16":            wide,
		"a spreadsheet":     "\ufeffsep=;\r\n;;;;;\r\n;Project;Key;Permissions;Expires At;REVOKED;\r\n\r\n;Mu\u0308ller;KEY;a,b;2100/01/31 11:00 UTC;FALSE;\r\n;;;;;",
		"titles":            "Keys; all of them,,,,\n,,,,\n,\"by project, key\nand date\",,,\nKEY\n" + clean,
		"comma in a title":  "Keys, January\nproject;key;permissions;expires_at\nMüller;KEY;a,b;31.01.2100 11:00 UTC\n",
		"multiline title":   "\"All\nkeys\"\t\t\t\nproject\tkey\tpermissions\texpires_at\n\"Müller\"\tKEY\ta b\t31 Jan 2100 11:00Z\n",
		"tabs":              "revoked\tproject\tkey\tpermissions\texpires_at\n\tMüller\tKEY\ta b\t2100-01-31 11:00:00Z",
		"padding":           " project , key , permissions, expires_at, revoked\n Müller , KEY , \"a, b\", 2100-01-31T11:00:00Z , no \n",
		"PostgreSQL":        "project|sha256|permissions|expires_at|revoked\nMüller|" + hash + "|{a,b}|2100-01-31 12:00:00.000123+01|f\n",
		"MariaDB":           "project\tkey\tpermissions\texpires_at\nMüller\tKEY\t[\"a\", \"b\"]\t2100-01-31 11:00Z\n",
		"pipes and escapes": "project|key|permissions|expires_at\r\n\r\nMüller|KEY|[\"\\u0061\",\"b\"]|2100-01-31 11:00Z\r\n",
		"tabs and quotes":   "project\tkey\tpermissions\texpires_at\n\"Müller\"\tKEY\t\"a,\nb\"\t2100-01-31 11:00Z\n",
		"JSON and nulls":    "project,key,permissions,expires_at,revoked\nMüller,KEY,\"[\"\"a\"\", \"\"b\"\"]\",2100-01-31T11:00:00Z,\\N\n",
	} {
		if got, err := read(file); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, want)
		}
	}
}

func TestRead_ErrorsGiveLineNumberWithoutRevealingKey(t *testing.T) {
	for file, want := range map[string]string{
		"acme,KEY\n":                    "line 1: this isn't a header",
		"\nproject,key,is_active\n":     `line 2: column 3 ("is_active") is unknown`,
		"project,KEY\n":                 "line 1: column 2 is unknown",
		"project,key,Key\n":             "line 1: the header has key twice",
		"project,key,sha256\n":          "line 1: the header needs either",
		"key\nKEY\n":                    "line 1: the header is missing the project column",
		"project,key\nM\xfcller,KEY\n":  "line 2: byte 0xFC is not UTF-8",
		"project,key\n\n\"acme,KEY\n\n": "line 3: a quote",

		"Keys\nacme,KEY\n":             "line 1: this isn't a header",
		"acme,KEY\nproject,key\n":      "line 1: this isn't a header",
		"Keys\nproject,key,revokd\n":   `line 2: column 3 ("revokd") is unknown`,
		"Keys\nproject,key\nFormer,\n": "line 3: the key is missing",

		"project,key,revoked\nacme,KEY\n": "line 2: the row ends before the revoked column",
		"project,key\nacme,inc,KEY\n":     "line 2: cell 3 has no column",
		"project,key\nNULL,KEY\n":         "line 2: the project is missing",
		"project,key\n1.2E+11,KEY\n":      "line 2: a spreadsheet rounded the project",
		"project,key\nKEY,KEY\n":          "line 2: the project column contains the key",
		"project,sha256\nacme,KEY\n":      "line 2: sha256 must be",

		"project,key\nacme,\n":                              "line 2: the key is missing",
		"project,key\nacme,0123456789abcde\n":               "line 2: the key is shorter than 16 bytes",
		"project,key\nacme,Token KEY\n":                     "line 2: the key contains a space",
		"project,key\nacme,1.23456789012346E+39\n":          "line 2: a spreadsheet rounded the key",
		"project,key\nacme,eyJhbGciOiJIUzI1NiJ9.e30.KEY\n":  "line 2: the key is a JSON Web Token",
		"project,key\nacme,pbkdf2_sha256$600000$salt$KEY\n": "line 2: the key looks like a password hash",

		"project,key,label\nacme,KEY,was KEY\n":         "line 2: the label column contains the key",
		"project,key,role\nacme,KEY,admin\n":            "line 2: The 'role' field must be",
		"project,key,permissions\nacme,KEY,a;b\n":       "line 2: permissions must be a comma- or space-separated list",
		"project,key,expires_at\nacme,KEY,01/02/2100\n": "line 2: expires_at is ambiguous",
		"project,key,expires_at\nacme,KEY,30d\n":        "line 2: expires_at must be a valid date",
		"project,key,expires_at\nacme,KEY,1970-01-01\n": "line 2: expires_at is so far in the past",
		"project,key,revoked\nacme,KEY,2026-01-01\n":    "line 2: revoked must be",

		"project,key,permissions\nacme,KEY,\"[\"\"view admin\"\"]\"\n": "line 2: a permission contains a space",
		"project|key|permissions\n\nacme|KEY|{a,\"view admin\"}\n":     "line 3: a permission contains a space",
		"project|key|permissions\nacme|KEY|a, view admin\n":            "line 2: a permission contains a space",
		"project|key|permissions\nacme|KEY|{\"view,admin\"}\n":         "line 2: a permission contains a space or a comma",
		"project,key,label\nacme,1|KEY,KEY\n":                          "line 2: the label column contains the key",
	} {
		_, err := read(file)
		mistakes, _ := err.(Mistakes) //nolint:errorlint // Read doesn't wrap it
		if len(mistakes) != 1 || !strings.HasPrefix(mistakes[0].String(), want) || strings.Contains(mistakes[0].String(), key) {
			t.Errorf("reading %q gave %v %q; want %q, without the key", file, err, []Mistake(mistakes), want)
		}
	}
}

func TestRead_KeepsRowsBetweenStrayQuotes(t *testing.T) {
	for _, title := range []string{"", "Keys\n"} {
		for _, last := range []struct{ project, label string }{{`c"`, "27"}, {"c", `the "last" one`}} {
			rows, err := read(title + "project\tkey\tlabel\trevoked\na\tKEY1\t\"old\t1\nb\tKEY2\t\t1\n" + last.project + "\tKEY3\t" + last.label + "\t1\n")
			if err != nil || len(rows) != 3 || *rows[2].adoption.Label != last.label {
				t.Errorf("with the title %q and the last row %v: got %d rows and %v, want 3 rows with their labels", title, last, len(rows), err)
			}
		}
	}
}

// A database shell prints labels as they are, so two labels' quotes can enclose whole rows.
func TestRead_NeverMergesRowsOfUnquotedExport(t *testing.T) {
	labels := []string{`"`, `"old`, `27"`, "x", "x|y", "x\ny"}
	for _, layout := range []string{"label|project|key|revoked", "project|label|key|revoked", "project|key|revoked|label"} {
		row := func(project, label, revoked string) string {
			return strings.NewReplacer("project", project, "label", label, "key", "KEY"+project, "revoked", revoked).Replace(layout) + "\n"
		}
		for _, first := range labels {
			for _, second := range labels {
				for _, third := range labels {
					piped := layout + "\n" + row("a", first, "0") + row("b", second, "0") + row("c", third, "1")
					for _, file := range []string{piped, strings.ReplaceAll(piped, "|", "\t")} {
						if rows, err := read(file); err == nil && len(rows) != 3 {
							t.Errorf("reading %q gave %d rows, want 3 rows or an error", file, len(rows))
						}
					}
				}
			}
		}
	}
}

func TestRead_AcceptsMultilineCellWithTooFewSeparatorsForARow(t *testing.T) {
	for _, label := range []string{"one\ntwo", "eu|us\nasia", "eu|us|asia\n"} {
		file := "project|key|label|revoked\na|KEY1|\"" + label + "\"|1\nb|KEY2||0\n"
		if rows, err := read(file); err != nil || len(rows) != 2 {
			t.Errorf("reading %q gave %d rows and %s, want 2 rows", file, len(rows), explain(err))
		}
	}
}

// Read as plain text, the first file gives a's key to b. Read as CSV, the second gives c's state to a and loses two keys.
func TestRead_RefusesAmbiguousFile(t *testing.T) {
	for _, rows := range []string{
		"a|\"x|KEY2|0\nb|y\"|KEY1|0\n",
		"a|\"old|KEY1|1\nb||KEY2|1\nc|27\"|KEY3|0\n",
	} {
		for _, saved := range []*strings.Replacer{strings.NewReplacer(), strings.NewReplacer("|", "\t"), strings.NewReplacer("\n", "\r")} {
			file := saved.Replace("project|label|key|revoked\n" + rows)
			got, err := read(file)
			if text := explain(err); len(got) != 0 || !strings.Contains(text, "line 2") || !strings.Contains(text, "commas") {
				t.Errorf("reading %q gave %d rows and %s, want no rows, and advice for line 2 to use commas", file, len(got), text)
			}
		}
	}
}

func TestRead_KeepsABackslashInAPermission(t *testing.T) {
	for cell, want := range map[string]string{
		`App\Order`:        `App\Order`,
		`App\user`:         `App\user`,
		`["App\\Order"]`:   `App\Order`,
		`{"App\\Order"}`:   `App\Order`, // as PostgreSQL writes it
		`["orders\/read"]`: "orders/read",
		`["caf\u00e9"]`:    "café",
	} {
		rows, err := read("project\tkey\tpermissions\nacme\tKEY\t" + cell + "\n")
		if err != nil || len(rows) != 1 || !reflect.DeepEqual(rows[0].adoption.Permissions, []string{want}) {
			t.Errorf("reading %s gave %+v and %v, want the permission %s", cell, rows, err, want)
		}
	}
}

func TestRead_RejectsPermissionsEscapedByTheExport(t *testing.T) {
	for _, cell := range []string{
		`["orders\\/read"]`, `["caf\\u00E9"]`, `["App\\\\Order"]`, `{"App\\\\Order"}`, `a,App\\Order`, `orders\/read`, `[\n\t"orders"\n]`,
	} {
		_, err := read("project\tkey\tpermissions\nacme\tKEY\t" + cell + "\n")
		mistakes, _ := errors.AsType[Mistakes](err)
		if said := fmt.Sprint([]Mistake(mistakes)); !strings.Contains(said, "backslash") || !strings.Contains(said, "--raw") {
			t.Errorf("reading %s gave %v %s, want an error that names the backslash and --raw", cell, err, said)
		}
	}
}
