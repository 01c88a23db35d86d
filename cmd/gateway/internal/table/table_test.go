package table

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func printed(t rapid.TB, width int, columns []Column, batches ...[][]string) string {
	var out strings.Builder
	table := New(SizedWriter{&out, width}, columns)

	var err error
	for _, rows := range batches {
		err = errors.Join(err, table.Flush())
		for _, row := range rows {
			table.Add(row...)
		}
	}

	if err = errors.Join(err, table.Close()); err != nil {
		t.Fatalf("printing the table: %v", err)
	}
	return out.String()
}

func wantOutput(t *testing.T, width int, got, want string) {
	t.Helper()
	if "\n"+got != want {
		t.Errorf("output at width %d: got\n%swant%s", width, got, want)
	}
}

func TestTable_Layouts(t *testing.T) {
	columns := []Column{{Heading: "NAME"}, {Heading: "ERRORS", Priority: UnlessEmpty}, {Heading: "PLAN", Priority: Optional}, {Heading: "STATE"}}
	rows := [][]string{{"東京商事", "0", "pro", "suspended since Monday"}, {"a\x1b\t\n", "0", "", "ok"}}

	for width, want := range map[int]string{
		0: `
NAME  ERRORS  PLAN  STATE
東京商事  0       pro   suspended since Monday
a???  0       -     ok
`,
		46: `
NAME      ERRORS  PLAN  STATE
東京商事  0       pro   suspended since Monday
a???      0       -     ok
`,
		45: `
NAME      PLAN  STATE
東京商事  pro   suspended since Monday
a???      -     ok
`,
		30: `
NAME      ERRORS  PLAN
東京商事  0       pro
    state: suspended since
    Monday
a???      0       -
    state: ok
`,
	} {
		wantOutput(t, width, printed(t, width, columns, rows), want)
	}
}

func TestTable_DropsRedundantFilterColumnFirst(t *testing.T) {
	columns := []Column{{Heading: "ID"}, {Heading: "OP", Filter: "get"}, {Heading: "CALLER"}}

	for _, c := range []struct {
		width    int
		op, want string
	}{
		{30, "get", "\nID  OP   CALLER\n1   get  nightly at 10.0.0.1\n"},
		{25, "get", "\nID  CALLER\n1   nightly at 10.0.0.1\n"},
		{22, "get", "\nID\n1\n    caller: nightly at\n    10.0.0.1\n"},
		{25, "put", "\nID  OP\n1   put\n    caller: nightly at\n    10.0.0.1\n"},
	} {
		wantOutput(t, c.width, printed(t, c.width, columns, [][]string{{"1", c.op, "nightly at 10.0.0.1"}}), c.want)
	}
}

func TestTable_LongNameGetsItsOwnLine(t *testing.T) {
	rows := [][]string{{"/orders", "7"}, {"/orders/1/attachments/latest", "1"}}
	wantOutput(t, 30, printed(t, 30, []Column{{Heading: "PATH"}, {Heading: "REQUESTS"}}, rows), `
PATH     REQUESTS
/orders  7
/orders/1/attachments/latest
         1
`)
}

func TestTable_ReprintsChangedHeadingsOnlyOnTerminal(t *testing.T) {
	columns := []Column{{Heading: "A"}, {Heading: "B", Priority: Optional}}
	long := strings.Repeat("x", 40)

	for width, want := range map[int]string{
		0:  "\nA  B\n1  " + long + "\n2  x\n3  x\n",
		40: "\nA\n1\nA  B\n2  x\n3  x\nNot shown: B. To see all, add | less -S\n",
	} {
		wantOutput(t, width, printed(t, width, columns, [][]string{{"1", long}}, [][]string{{"2", "x"}}, [][]string{{"3", "x"}}), want)
	}
}

func TestTable_ReturnsWriteErrors(t *testing.T) {
	reader, writer := io.Pipe()
	_ = reader.Close()

	table := New(writer, []Column{{Heading: "A"}})
	table.Add("1")
	if err := table.Close(); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("printing to a closed pipe returned %v, want %v", err, io.ErrClosedPipe)
	}
}

func TestText_WrapsValuesInTheirColumn(t *testing.T) {
	var out strings.Builder
	text := NewText(SizedWriter{&out, 40})
	fmt.Fprintln(text, "Refused\x1b.")
	text.Field("  client", "127.0.0.1 (Mozilla/5.0 on some\tsystem)")
	text.Field("  id", "bdd21d72-1277-4343-be32-284ad6709201")
	if err := text.Flush(); err != nil {
		t.Fatal(err)
	}

	wantOutput(t, 40, out.String(), `
Refused?.
  client  127.0.0.1 (Mozilla/5.0 on
          some?system)
  id
    bdd21d72-1277-4343-be32-284ad6709201
`)
}

func TestTerminal_OutputFitsWidthAndKeepsEveryWord(t *testing.T) {
	cell := rapid.StringMatching(`([a-z東]{1,40} {0,2}){0,3}`)
	rapid.Check(t, func(t *rapid.T) {
		width := rapid.IntRange(1, 160).Draw(t, "width")
		columns := []Column{{Heading: "ID"}}
		for i, priority := range rapid.SliceOfN(rapid.IntRange(0, int(Detail)), 0, 6).Draw(t, "priorities") {
			columns = append(columns, Column{Heading: fmt.Sprint("C", i), Priority: Priority(priority)})
		}
		rows := rapid.SliceOfN(rapid.SliceOfN(cell, len(columns), len(columns)), 1, 4).Draw(t, "rows")

		got := printed(t, width, columns, rows)
		_, note, _ := strings.Cut(got, "shown:")
		checkScreen(t, got, width, rows, func(i int) bool {
			return columns[i].Priority >= Optional && strings.Contains(note, columns[i].Heading)
		})

		var out strings.Builder
		text := NewText(SizedWriter{&out, width})
		for _, row := range rows {
			fmt.Fprintln(text, strings.Join(row, "\t"))
		}
		if err := text.Flush(); err != nil {
			t.Fatal(err)
		}
		checkScreen(t, out.String(), width, rows, func(int) bool { return false })
	})
}

func checkScreen(t *rapid.T, screen string, width int, rows [][]string, mayBeMissing func(column int) bool) {
	for line := range strings.SplitSeq(screen, "\n") {
		words := strings.Fields(line)
		isOneLongWord := len(words) == 1 && textWidth(words[0]) > width
		if textWidth(line) > width && !isOneLongWord {
			t.Fatalf("the line %q is wider than %d:\n%s", line, width, screen)
		}
	}

	shown := strings.Fields(screen)
	for _, row := range rows {
		for i, cell := range row {
			for word := range strings.FieldsSeq(cell) {
				if !slices.Contains(shown, word) && !mayBeMissing(i) {
					t.Fatalf("%q of column %d is missing:\n%s", word, i, screen)
				}
			}
		}
	}
}
