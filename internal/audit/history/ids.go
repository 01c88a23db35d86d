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

// Gateways of 0.11.0 and before record a load balancer's id, but don't index it. So only a scan finds it in their
// events, which share segments with ours. A note says until when such gateways have written, so that the scans end once
// their events are removed. The note can miss a gateway that ran while none of ours wrote. So if the index has nothing,
// the latest events are scanned anyway.
const (
	unindexedNote = "unindexed"
	indexesIDs    = ":ids" // ends the name of the heartbeat of a gateway that indexes all ids
)

// findByID is Find for a query with an ID.
func (h *History) findByID(ctx context.Context, q audit.Query, segments []Segment) (audit.Page, error) {
	notes, err := h.storage.Notes(ctx)
	if err != nil {
		return audit.Page{}, err
	}

	// The index names only chunks with the id, so this search needs no limit on what it reads.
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

	// Only a miss among older gateways' events is worth further pages of scanning.
	if err != nil || (isMiss && len(unindexed) > 0) {
		return page, err
	}
	return q.Select(slices.Concat(index.found, scan.found)), nil
}

// mayHaveID reports whether a line may have one of these canonical ids. It's much faster than parsing the line.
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

// unindexedUntil returns the time up to which events may lack an index for a load balancer's id, in Unix microseconds.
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

// noteUnindexed stores the result of unindexedUntil, because a gateway removes its heartbeat when it stops.
func (h *History) noteUnindexed(ctx context.Context, notes map[string]string) {
	if until := strconv.FormatInt(unindexedUntil(notes), 10); until != notes[unindexedNote] {
		_ = h.storage.SetNote(ctx, unindexedNote, until) // an error mustn't fail the write; the next write tries again
	}
}
