package keyimport

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/setup/input"
)

// maxFile is the size of the largest file, in bytes.
const maxFile = 64 << 20

// The columns.
const (
	projectColumn     = "project"
	keyColumn         = "key"
	hashColumn        = "sha256"
	planColumn        = "plan"
	labelColumn       = "label"
	roleColumn        = "role"
	permissionsColumn = "permissions"
	expiryColumn      = "expires_at"
	revokedColumn     = "revoked"
)

var columns = []string{projectColumn, keyColumn, hashColumn, planColumn, labelColumn, roleColumn, permissionsColumn, expiryColumn, revokedColumn}

// Read parses a file. If its error is a [Mistakes], it returns the good rows too, so that all mistakes can be named at once.
func Read(file io.Reader) ([]Row, error) {
	data, err := io.ReadAll(io.LimitReader(file, maxFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxFile {
		return nil, fmt.Errorf("the file is larger than %d MiB; split it", maxFile>>20)
	}

	text := input.Text(data)
	if line, err := input.CheckText(text); err != nil {
		return nil, Mistakes{{line, err}}
	}

	records, err := readRecords(string(text))
	if err != nil {
		return nil, err
	}
	if len(records) == 0 {
		return nil, errors.New("the file is empty; it needs a header like project,key and a row for each key")
	}

	header, err := parseHeader(records[0].cells)
	if err != nil {
		return nil, Mistakes{{records[0].line, err}}
	}
	return parseRows(header, records[1:])
}

// parseHeader returns the name of each column. That is empty for the unused columns that spreadsheets save.
func parseHeader(cells []string) ([]string, error) {
	header := make([]string, len(cells))
	for i, cell := range cells {
		if known := slices.IndexFunc(columns, func(name string) bool { return foldName(name) == foldName(cell) }); known >= 0 {
			header[i] = columns[known]
		}
	}
	if strings.Join(header, "") == "" {
		return nil, errors.New("this isn't a header; begin the file with the names of its columns, like project,key")
	}

	for i, name := range header {
		switch {
		case name == "" && cells[i] != "":
			return nil, unknownColumn(i, cells[i])
		case name != "" && slices.Contains(header[:i], name):
			return nil, fmt.Errorf("the header has %s twice; keep one", name)
		}
	}

	switch {
	case !slices.Contains(header, projectColumn):
		return nil, errors.New("the header is missing the column project; add it, with each customer's name or UUID")
	case slices.Contains(header, keyColumn) == slices.Contains(header, hashColumn):
		return nil, errors.New("the header needs either the column key or the column sha256")
	}
	return header, nil
}

var betweenWords = strings.NewReplacer("_", "", "-", "", " ", "")

func foldName(name string) string { return betweenWords.Replace(strings.ToLower(name)) }

// unknownColumn refuses a column that can't be skipped, because it might say that a key is inactive.
func unknownColumn(index int, name string) error {
	which := fmt.Sprint("column ", index+1)
	if len(name) < issuedkey.MinAdopted {
		which += fmt.Sprintf(" (%q)", name)
	}
	return fmt.Errorf("%s is unknown; remove it, or rename it to one of these: %s", which, strings.Join(columns, ", "))
}

func parseRows(header []string, records []record) (rows []Row, err error) {
	var mistakes Mistakes
	for _, r := range records {
		named, err := nameCells(header, r.cells)
		var row Row
		if err == nil {
			row, err = parseRow(named)
		}

		mistakes.add(r.line, err)
		if err == nil {
			row.line = r.line
			rows = append(rows, row)
		}
	}
	return rows, mistakes.orNil()
}

// nameCells refuses a row that doesn't fit the header, because its cells may have moved to other columns.
func nameCells(header, values []string) (cells, error) {
	named := cells{}
	for i := range max(len(header), len(values)) {
		isNamed := i < len(header) && header[i] != ""
		switch {
		case isNamed && i >= len(values):
			return nil, fmt.Errorf("the row ends before the column %s; give it as many cells as the header, with the same separator", header[i])
		case isNamed:
			named[header[i]] = values[i]
		case i < len(values) && values[i] != "":
			return nil, fmt.Errorf("cell %d has no column in the header; if a cell contains the separator, put it in quotes", i+1)
		}
	}
	return named, nil
}
