package main

import (
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/safecsv"
)

// eventCSV prints events as CSV. Its columns are the fields of the audit line, with the same names.
type eventCSV struct{ out safecsv.Writer }

func newEventCSV(out io.Writer) eventCSV {
	var names []string
	for field := range reflect.TypeFor[audit.Event]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, name)
	}

	c := eventCSV{safecsv.NewWriter(out)}
	c.out.Write(names...)
	return c
}

func (c eventCSV) print(e *audit.Entry) {
	var cells []string
	for _, value := range reflect.ValueOf(e.Event).Fields() {
		cells = append(cells, csvCell(value))
	}
	c.out.Write(cells...)
}

func (c eventCSV) flush() error { return c.out.Flush() }

// csvCell formats a field of an event. A zero value gives an empty cell.
func csvCell(value reflect.Value) string {
	if value.IsZero() {
		return ""
	}
	switch v := value.Interface().(type) {
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}
