// Package logfile reads audit events from log files, as logrotate and the tools of containers leave them: compressed,
// with a prefix on each line, or mixed with the service log.
package logfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/setup/input"
)

// MaxLine is the size in bytes beyond which a line is skipped.
const MaxLine = 1 << 20

// Counts says what a file had.
type Counts struct {
	Events   int64
	Skipped  int64 // number of other lines, without the empty ones
	IsCutOff bool  // true if it's compressed, and ends too early or is damaged
}

// Read calls found with each event of a file, until that returns an error. An event's Line is valid only during the call.
func Read(file io.Reader, found func(*audit.Entry) error) (c Counts, err error) {
	text := bufio.NewReaderSize(file, 64<<10)
	start, _ := text.Peek(2) // the next read returns the error again
	isCompressed := string(start) == "\x1f\x8b"
	if isCompressed {
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return Counts{IsCutOff: true}, nil //nolint:nilerr // the counts say so
		}
		text = bufio.NewReader(unpacked)
	}

	skipHole(text)
	for lines := bufio.NewReaderSize(input.Decoded(text), MaxLine); ; {
		line, readErr := nextLine(lines)
		if err := c.take(line, found); err != nil {
			return c, err
		}

		switch {
		case readErr == nil:
		case errors.Is(readErr, io.EOF):
			return c, nil
		case isCompressed:
			c.IsCutOff = true
			return c, nil
		default:
			return c, readErr
		}
	}
}

// skipHole skips the zero bytes at the start of a file that was truncated while a shell redirected output into it. They
// would make it look like UTF-32, which starts with three at most.
func skipHole(text *bufio.Reader) {
	if start, _ := text.Peek(4); string(start) != "\x00\x00\x00\x00" {
		return
	}

	for next, err := text.Peek(1); err == nil && next[0] == 0; next, err = text.Peek(1) {
		_, _ = text.Discard(1) // it's in the buffer
	}
}

// tooLong stands for a line that is over MaxLine.
var tooLong = []byte("too long")

func nextLine(lines *bufio.Reader) (line []byte, err error) {
	line, err = lines.ReadSlice('\n')
	for errors.Is(err, bufio.ErrBufferFull) {
		line = tooLong
		_, err = lines.ReadSlice('\n')
	}
	return line, err
}

// take counts a line, and passes its event on.
func (c *Counts) take(line []byte, found func(*audit.Entry) error) error {
	if e := parse(line); e != nil {
		c.Events++
		return found(e)
	}
	if len(bytes.TrimSpace(line)) > 0 {
		c.Skipped++
	}
	return nil
}

// parse returns the event in a line, or nil if it has none.
func parse(line []byte) *audit.Entry {
	start := bytes.IndexByte(line, '{')
	end := bytes.LastIndexByte(line, '}')
	if start < 0 || end < start {
		return nil
	}

	object := line[start : end+1]
	e, err := audit.ParseEntry(object)
	if err != nil || (e.Operation == "" && e.Summary == "") || e.Time.IsZero() || hasLevel(object) {
		return nil
	}
	return e
}

// hasLevel reports whether an object is a line of the service log. Those can have an operation too.
func hasLevel(object []byte) bool {
	// This is a shortcut for nearly all events. With the opening quote, the search would stop at every member.
	if !bytes.Contains(object, []byte(`level"`)) {
		return false
	}
	var members struct{ Level json.RawMessage }
	return json.Unmarshal(object, &members) == nil && members.Level != nil
}
