package auditcmd

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/storage/disk"
)

// eventsInMemory is the number of events to buffer before spilling pages to a file.
const eventsInMemory = 20_000

// eventPages buffers search results, because pages arrive newest first but are printed oldest first.
type eventPages struct {
	latest   [][]*audit.Entry
	inMemory int // number of events in latest

	file    *os.File     // temporary file holding the older pages
	extents []fileExtent // position of each page in the file
	size    int64        // size of the file in bytes
}

type fileExtent struct{ start, length int64 }

// add buffers a page in memory, or in the temporary file once eventsInMemory is reached.
func (p *eventPages) add(page []*audit.Entry) (err error) {
	if p.inMemory < eventsInMemory {
		p.latest = append(p.latest, page)
		p.inMemory += len(page)
		return nil
	}

	if p.file == nil {
		if p.file, err = disk.TempFile(os.TempDir()); err != nil {
			return fmt.Errorf("a result this large needs a temporary file: %w; set TMPDIR to a directory with free space", err)
		}
	}

	var lines []byte
	for _, e := range page {
		lines = append(lines, e.Line...)
	}
	if _, err := p.file.Write(lines); err != nil {
		return fmt.Errorf("%w; set TMPDIR to a directory with more free space", err)
	}

	p.extents = append(p.extents, fileExtent{p.size, int64(len(lines))})
	p.size += int64(len(lines))
	return nil
}

// print prints all events, oldest first.
func (p *eventPages) print(to eventPrinter) error {
	for _, extent := range slices.Backward(p.extents) {
		if err := p.printExtent(to, extent); err != nil {
			return err
		}
	}

	for _, page := range slices.Backward(p.latest) {
		for _, e := range page {
			to.print(e)
		}
	}
	return to.close()
}

func (p *eventPages) printExtent(to eventPrinter, extent fileExtent) error {
	lines := make([]byte, extent.length)
	if _, err := p.file.ReadAt(lines, extent.start); err != nil {
		return err
	}

	for line := range bytes.Lines(lines) {
		e, err := audit.ParseEntry(line)
		if err != nil {
			return err
		}
		to.print(e)
	}
	return to.flush() // the table would otherwise keep all rows in memory
}

func (p *eventPages) close() {
	if p.file != nil {
		_ = p.file.Close() // everything has been read
	}
}
