package requestid

import (
	"strings"
	"testing"
)

func TestMatches(t *testing.T) {
	const bare, dashed = "4bf92f3577b34da6a3ce929d0e0e4736", "4bf92f35-77b3-4da6-a3ce-929d0e0e4736"
	const traceparent = "00-" + bare + "-00f067aa0ba902b7-00"
	long := strings.Repeat("é", 100)

	for _, c := range []struct {
		quoted, recorded string
		want             bool
	}{
		{"Import-7", "iMPORT-7", true},
		{strings.ToUpper(bare), dashed, true},
		{dashed, bare, true},
		{"{" + dashed + "}", dashed, true},
		{strings.ToUpper(traceparent), bare, true},
		{traceparent, traceparent, true},
		{long, Cut(long), true},
		{Cut(long), Cut(long), true},
		{"a\xff", "a\ufffd", true}, // JSON encoding replaces invalid UTF-8
		{"X-Request-Id: import-7", "import-7", true},
		{"traceparent: " + traceparent, bare, true},
		{`{"error":"No key: send one.","code":"unauthorized","request_id":"` + dashed + `"}`, dashed, true},
		{"request-id:7", "request-id:7", true},

		{"1-23", "12-3", false},
		{"import:7", "7", false},
		{"import", "import-7", false},
		{"ff" + traceparent[2:], bare, false},
		{"", "", false},
	} {
		if got := Matches(c.quoted, "", c.recorded); got != c.want {
			t.Errorf("Matches(%q, %q) = %t, want %t", c.quoted, c.recorded, got, c.want)
		}
	}
}
