package history

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

// Old gateways (0.11.0 and earlier) record the load balancer's request ID without indexing it, so a search for that ID
// has to scan their events. Old and new gateways write to the same segments.
//
// To limit the scan, new gateways store a cutoff in the "unindexed" note: the latest time that an old gateway may have
// written. A search normally scans only segments that began by the cutoff. However, an old gateway goes unnoticed if it
// runs while no new gateway is writing. A search therefore also scans the latest events if the index has no match.
const (
	unindexedNote = "unindexed"
	indexesIDs    = ":ids" // heartbeat name suffix of gateways that index all IDs
)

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
	forwarded := slices.DeleteFunc(segments, func(s Segment) bool { return s.class() != audit.Forwarded })
	unindexed := slices.DeleteFunc(slices.Clone(forwarded), func(s Segment) bool { return s.First > until })
	isMiss := len(indexed.Entries) == 0

	scanned := unindexed
	if isMiss {
		scanned = forwarded
	}
	scan := newSearch(h.storage, q, scanned)
	scan.texts = append(scan.texts, []byte(`proxy_request_id"`))
	page, err := scan.run(ctx, q)

	// Offer more pages to scan only if the index found nothing and there are events from older gateways.
	if err != nil || (isMiss && len(unindexed) > 0) {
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
	if err != nil { // only older gateways have written so far
		until = time.Now().UnixMicro()
	}

	for name, text := range notes {
		if strings.HasPrefix(name, heartbeatPrefix) && !strings.HasSuffix(name, indexesIDs) {
			until = max(until, parseHeartbeat(name, text).due.UnixMicro())
		}
	}
	return until
}

// noteUnindexed saves the result of unindexedUntil in a note. The result can't be recomputed later, because it comes
// from old gateways' heartbeats, which are removed when those gateways stop.
func (h *History) noteUnindexed(ctx context.Context, notes map[string]string) {
	if until := strconv.FormatInt(unindexedUntil(notes), 10); until != notes[unindexedNote] {
		_ = h.storage.SetNote(ctx, unindexedNote, until) // best effort; the next write tries again
	}
}
