package main

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// event is a line of go test -json; see go doc test2json.
type event struct{ Action, Package, Test, Output string }

// report has the output of each running package, without that of the tests that have passed.
type report map[string][]event

// add takes a line of go test -json, and returns what to print now.
func (r report) add(line []byte) string {
	var e event
	if json.Unmarshal(line, &e) != nil {
		return string(line)
	}

	switch e.Action {
	case "build-output":
		return e.Output
	case "start":
		r[e.Package] = nil
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") { // a test starts, pauses or continues
			r[e.Package] = append(r[e.Package], e)
		}
	case "pass", "skip", "fail":
		return r.end(e)
	}
	return ""
}

// end takes the result of a test or a package.
func (r report) end(result event) string {
	kept := r[result.Package]
	if result.Test != "" {
		if result.Action != "fail" {
			r[result.Package] = slices.DeleteFunc(kept, func(e event) bool { return e.Test == result.Test })
		}
		return ""
	}

	delete(r, result.Package)
	if result.Action == "skip" || len(kept) == 0 { // the package has no tests
		return ""
	}
	if result.Action == "pass" {
		return kept[len(kept)-1].Output
	}

	// This includes the tests that had no result, because of a panic or a timeout.
	var text strings.Builder
	for _, e := range kept {
		text.WriteString(e.Output)
	}
	return text.String()
}

// running returns a line that names the packages that have no result yet.
func (r report) running() string {
	if len(r) == 0 {
		return "Still compiling.\n"
	}
	return "Still testing " + strings.Join(slices.Sorted(maps.Keys(r)), ", ") + "\n"
}
