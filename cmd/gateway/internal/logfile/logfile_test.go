package logfile

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/project-locks/gateway/audit"
)

const event = `{"request_id":"a","time":"2026-12-17T02:00:00Z","operation":"forward","user_agent":"level"}`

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

	for name, c := range map[string]struct {
		text string
		want Counts
	}{
		"no final line feed": {event + "\n\n" + event, Counts{Events: 2}},
		"prefixes":           {"\x1b[36mgateway-1  | \x1b[0m" + event + "\r\nDec 17 02:00:00 host gateway[7]: " + event + "\n", Counts{Events: 2}},
		"a summary":          {`{"summary":"7 more","time":"2026-12-17T02:00:00Z"}`, Counts{Events: 1}},
		"the service log":    {`{"time":"2026-12-17T02:00:00Z","level":"ERROR","operation":"forward"}` + "\nstarting\n" + event, Counts{Events: 1, Skipped: 2}},
		"other JSON":         {`{"time":"2026-12-17T02:00:00Z"}` + "\n" + `{"operation":"forward"}` + "\n" + event[:40], Counts{Skipped: 3}},
		"a long line":        {strings.Repeat(" ", 2*MaxLine) + event + "\n" + event, Counts{Events: 1, Skipped: 1}},
		"a hole":             {strings.Repeat("\x00", 2*MaxLine) + event + "\n" + event, Counts{Events: 2}},
		"UTF-16":             {wide, Counts{Events: 2}},
		"joined gzip files":  {packed + packed, Counts{Events: 2}},
		"cut-off gzip":       {packed + packed[:15], Counts{Events: 1, IsCutOff: true}},
		"only gzip's start":  {packed[:3], Counts{IsCutOff: true}},
		"nothing":            {"", Counts{}},
	} {
		got, err := Read(strings.NewReader(c.text), func(*audit.Entry) error { return nil })
		if got.IsCutOff {
			got.Skipped = 0 // the last line may be broken, or not begun
		}
		if err != nil || got != c.want {
			t.Errorf("%s: got %+v and the error %v, want %+v", name, got, err, c.want)
		}
	}
}
