// Package logfile reads audit events from log files in the forms that logrotate and container tools produce:
// compressed, with a prefix on each line, wrapped in a log shipper's JSON, or mixed with the service log.
//
// It looks for an event in only two places: starting at a line's first brace, and as the entire value of a wrapper
// field. A broader search could match text in a user agent or path, which unauthenticated clients control.
package logfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/setup/input"
)

// MaxLine is the maximum line length in bytes. Longer lines are skipped.
const MaxLine = 1 << 20

// Counts summarizes the contents of a file.
type Counts struct {
	Events   int64
	Skipped  int64 // number of non-empty lines that yielded no event
	IsCutOff bool  // true if the file is compressed and is truncated or corrupt
	HasHole  bool  // true if the file has NUL bytes in place of text

	// Losses describes the skipped lines that appear to contain events. It has one entry per flaw, so it stays small.
	Losses []Loss
}

// Loss describes the lines of a file that were skipped because of the same flaw.
type Loss struct {
	Flaw      Flaw
	Lines     int64
	FirstLine int64 // 1-based
}

// Read passes each event in file to the "found" callback and stops if the callback returns an error. An event's Line
// field is valid only during the callback.
func Read(file io.Reader, found func(*audit.Entry) error) (c Counts, err error) {
	text := bufio.NewReaderSize(&stickyReader{reader: file}, 64<<10)
	start, _ := text.Peek(2) // the next read returns the error again
	isCompressed := string(start) == gzipStart[:2]
	if isCompressed {
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return Counts{IsCutOff: true}, nil //nolint:nilerr // the counts say so
		}
		text = bufio.NewReader(unpacked)
	}

	lines := bufio.NewReaderSize(input.Decoded(text), MaxLine)
	for number := int64(1); ; number++ {
		c.skipHole(lines)
		line, isTooLong, readErr := nextLine(lines)
		if isTooLong {
			c.skip(number, tooLong)
		} else if err := c.processLine(number, line, found); err != nil {
			return c, err
		}

		switch {
		case readErr == nil:
		case errors.Is(readErr, io.EOF):
			return c, nil
		case errors.Is(readErr, gzip.ErrHeader): // something else follows the compressed data
			c.skip(number, mixedWithGzip)
			return c, nil
		case isCompressed:
			c.IsCutOff = true
			return c, nil
		default:
			return c, readErr
		}
	}
}

// stickyReader keeps returning its reader's first error so that Peek can't swallow it. A socket reports a reset only
// once, and a terminal does the same for Ctrl-D.
type stickyReader struct {
	reader io.Reader
	err    error
}

func (r *stickyReader) Read(p []byte) (n int, err error) {
	if r.err == nil {
		n, r.err = r.reader.Read(p)
	}
	return n, r.err
}

// holeMarker identifies a hole within a line. Shorter runs of NUL bytes occur in the prefixes of Docker's raw log stream.
const holeMarker = "\x00\x00\x00\x00\x00\x00\x00\x00"

// skipHole skips any leading NUL bytes, even a run longer than MaxLine. A power cut leaves such a hole in place of
// lines that weren't on disk yet. So does truncating a file while a shell is redirecting output to it.
func (c *Counts) skipHole(text *bufio.Reader) {
	for next, err := text.Peek(1); err == nil && next[0] == 0; next, err = text.Peek(1) {
		c.HasHole = true
		_, _ = text.Discard(1) // can't fail: the byte is buffered
	}
}

// nextLine reads the next line. If the line exceeds MaxLine, nextLine discards it and sets isTooLong.
func nextLine(lines *bufio.Reader) (line []byte, isTooLong bool, err error) {
	line, err = lines.ReadSlice('\n')
	for errors.Is(err, bufio.ErrBufferFull) {
		line = nil
		isTooLong = true
		_, err = lines.ReadSlice('\n')
	}
	return line, isTooLong, err
}

// processLine counts a line and passes its event, if any, to found.
func (c *Counts) processLine(number int64, line []byte, found func(*audit.Entry) error) error {
	if bytes.Contains(line, []byte(holeMarker)) {
		c.HasHole = true
	}

	e, flaw := parse(line)
	if e != nil {
		c.Events++
		return found(e)
	}

	if len(bytes.TrimSpace(line)) > 0 {
		c.skip(number, flaw)
	}
	return nil
}

// skip counts a line that yielded no event.
func (c *Counts) skip(number int64, flaw Flaw) {
	c.Skipped++
	if flaw == noFlaw {
		return
	}

	if i := slices.IndexFunc(c.Losses, func(l Loss) bool { return l.Flaw == flaw }); i >= 0 {
		c.Losses[i].Lines++
	} else {
		c.Losses = append(c.Losses, Loss{Flaw: flaw, Lines: 1, FirstLine: number})
	}
}
