package history

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

// Events stored by 0.11.0 and earlier have the load balancer's request ID, but the index doesn't, so a search for an ID
// has to scan them. To limit the scan, the first gateway that indexes all IDs stores the time in the "unindexed" note. A
// search scans only the segments that began by then.
const unindexedNote = "unindexed"

// findByID implements Find for a query with an ID.
func (h *History) findByID(ctx context.Context, q audit.Query, segments []Segment) (audit.Page, error) {
	notes, err := h.storage.Notes(ctx)
	if err != nil {
		return audit.Page{}, err
	}

	// The index lists only chunks that contain the ID, so this search needs no scan limit.
	unlimited := q
	unlimited.MaxScan = 0
	index := newSearch(h.storage, unlimited, segments)
	index.lookUp(index.ids...)
	indexed, err := index.run(ctx, unlimited)
	if err != nil {
		return audit.Page{}, err
	}

	until := unindexedUntil(notes)
	unindexed := slices.DeleteFunc(segments, func(s Segment) bool { return s.class() != audit.Forwarded || s.First > until })
	scan := newSearch(h.storage, q, unindexed)
	scan.texts = append(scan.texts, []byte(`proxy_request_id"`))
	page, err := scan.run(ctx, q)

	// Offer more pages to scan only if the index found nothing.
	if err != nil || len(indexed.Entries) == 0 {
		return page, err
	}
	return q.Select(slices.Concat(index.found, scan.found)), nil
}

// mayHaveID reports whether line may contain one of the canonical ids. It's much faster than parsing the line.
func mayHaveID(line []byte, ids []string) bool {
	for afterName := range bytes.SplitSeq(line, []byte(`_id":"`)) {
		value, _, _ := bytes.Cut(afterName, []byte(`"`))
		isEscaped := bytes.IndexByte(value, '\\') >= 0
		if isEscaped || slices.Contains(ids, requestid.Canonical(string(value))) {
			return true
		}
	}
	return false
}

// unindexedUntil returns the time up to which load balancer IDs may be missing from the index, in Unix microseconds.
func unindexedUntil(notes map[string]string) int64 {
	until, err := strconv.ParseInt(notes[unindexedNote], 10, 64)
	if err != nil { // without the note, any event may be unindexed
		return time.Now().UnixMicro()
	}
	return until
}

// noteUnindexed stores the "unindexed" note if it's missing or corrupt.
func (h *History) noteUnindexed(ctx context.Context, notes map[string]string) {
	if until := strconv.FormatInt(unindexedUntil(notes), 10); until != notes[unindexedNote] {
		_ = h.storage.SetNote(ctx, unindexedNote, until) // best effort; the next write tries again
	}
}
