package logfile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/unicode"

	"github.com/project-locks/gateway/audit"
)

const event = `{"request_id":"a","time":"2026-12-17T02:00:00Z","operation":"forward","status":200}`

func compressed(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write([]byte(text)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestRead(t *testing.T) {
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(event + "\r\n" + event + "\r\n")
	if err != nil {
		t.Fatal(err)
	}
	packed := compressed(t, event+"\n")
	hole := strings.Repeat("\x00", 2*MaxLine)

	for name, c := range map[string]struct {
		text string
		want Counts
	}{
		"no final line feed":   {event + "\n\n" + event, Counts{Events: 2}},
		"prefixes":             {"\x1b[36mgateway-1  | \x1b[0m" + event + "\r\nDec 17 02:00:00 host gateway[7]: " + event + "\n", Counts{Events: 2}},
		"a summary":            {`{"summary":"7 more","time":"2026-12-17T02:00:00Z"}`, Counts{Events: 1}},
		"the service log":      {serviceLine + "\nstarting\n" + event, Counts{Events: 1, Skipped: 2}},
		"flaws":                {"\n" + event[:40] + "\n" + event + event + "\n" + event[:50], Counts{Skipped: 3, Losses: []Loss{{notJSON, 2, 2}, {severalEvents, 1, 3}}}},
		"a long line":          {strings.Repeat(" ", 2*MaxLine) + event + "\n" + event, Counts{Events: 1, Skipped: 1, Losses: []Loss{{tooLong, 1, 1}}}},
		"text after gzip":      {packed + event, Counts{Events: 1, Skipped: 1, Losses: []Loss{{mixedWithGzip, 1, 2}}}},
		"leading NUL bytes":    {hole + event + "\n" + event, Counts{Events: 2, HasHole: true}},
		"only NUL bytes":       {hole, Counts{HasHole: true}},
		"a line of NUL bytes":  {event + "\n" + hole + "\n" + event, Counts{Events: 2, HasHole: true}},
		"NULs at the end":      {event + "\n" + hole, Counts{Events: 1, HasHole: true}},
		"NULs, then an event":  {event + "\n" + hole + event, Counts{Events: 2, HasHole: true}},
		"NULs within a line":   {event + hole[:500] + "\n" + event, Counts{Events: 2, HasHole: true}},
		"Docker's raw stream":  {"starting\n\x01\x00\x00\x00\x00\x00\x00\x70" + event, Counts{Events: 1, Skipped: 1}},
		"UTF-16":               {wide, Counts{Events: 2}},
		"UTF-16 without a BOM": {wide[2:], Counts{Skipped: 2, HasHole: true, Losses: []Loss{{notUTF8, 2, 1}}}},
		"joined gzip files":    {packed + packed, Counts{Events: 2}},
		"cut-off gzip":         {packed + packed[:15], Counts{Events: 1, IsCutOff: true}},
		"partial gzip header":  {packed[:3], Counts{IsCutOff: true}},
		"nothing":              {"", Counts{}},
	} {
		got, err := Read(strings.NewReader(c.text), func(*audit.Entry) error { return nil })
		if got.IsCutOff {
			got = Counts{Events: got.Events, IsCutOff: true} // the last line may be truncated or missing entirely
		}
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v and the error %v, want %+v", name, got, err, c.want)
		}
	}
}

// A socket reports a reset only once, and a terminal does the same for Ctrl-D.
func TestRead_ReturnsAnErrorThatOccursOnlyOnce(t *testing.T) {
	for _, lines := range []int{1, 20} {
		file := iotest.TimeoutReader(strings.NewReader(strings.Repeat(event+"\n", lines)))
		if _, err := Read(file, func(*audit.Entry) error { return nil }); !errors.Is(err, iotest.ErrTimeout) {
			t.Errorf("a failed read after %d lines: got error %v, want %v", lines, err, iotest.ErrTimeout)
		}
	}
}
