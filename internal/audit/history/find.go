package history

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

// maxReads is the maximum number of addresses in one call to the storage.
const maxReads = 256

// search holds the state of one Find call. Segments and chunks overlap in time, so the search orders them by their last
// event and reads the newest first. It stops when the rest are too old for the page.
//
// The first step reads little, because one segment can fill the page for a busy lock. Each later step reads more,
// because a rarely used lock requires reading every segment.
type search struct {
	storage Storage
	query   audit.Query // the query with its limit raised by one, to detect whether there's another page
	keys    []int64     // index keys to look up
	ids     []string    // alternative forms of the query's ID
	texts   [][]byte    // a matching line contains all of these substrings
	oneOf   [][]byte    // a matching line contains at least one of these substrings
	lock    maskedLock
	end     int64 // latest possible end time of a matching event, in Unix microseconds

	segments               []Segment // unread segments, newest first
	chunks                 []chunk   // unread chunks, newest first
	segmentStep, chunkStep int       // how many segments and chunks to read in the next step
	scanned                int       // number of events in the chunks read so far
	found                  []*audit.Entry
}

// Find implements audit.History.
func (h *History) Find(ctx context.Context, q audit.Query) (audit.Page, error) {
	if cutoff := h.cutoff(); q.Since.Before(cutoff) {
		q.Since = cutoff
	}

	segments, err := h.storage.Segments(ctx)
	if err != nil {
		return audit.Page{}, err
	}

	if q.ID != "" {
		return h.findByID(ctx, q, segments)
	}
	return newSearch(h.storage, q, segments).run(ctx, q)
}

// run returns a page of results. q must be the query that was passed to newSearch.
func (s *search) run(ctx context.Context, q audit.Query) (audit.Page, error) {
	for s.prune(); len(s.segments)+len(s.chunks) > 0; s.prune() {
		if page, ok := s.endEarly(q); ok {
			return page, nil
		}

		read := s.readChunks
		segmentIsNext := len(s.chunks) == 0 || (len(s.segments) > 0 && s.segments[0].Last > s.chunks[0].Key)
		if segmentIsNext {
			read = s.readIndexes
		}
		if err := cmp.Or(read(ctx), ctx.Err()); err != nil {
			return audit.Page{}, err
		}
	}

	return q.Select(s.found), nil
}

func newSearch(storage Storage, q audit.Query, segments []Segment) *search {
	s := &search{storage: storage, query: q, texts: requiredTexts(q), segmentStep: 2, chunkStep: 4}
	s.keys = lockKeys(q)
	s.lock = maskedLockOf(q)
	s.ids = requestid.Forms(q.ID)
	s.oneOf = statusTexts(q)
	s.end = latestEnd(q)
	if q.Limit > 0 {
		s.query.Limit++
	}
	if q.RequestID != "" {
		s.lookUp(q.RequestID)
	}

	s.segments = segmentsFor(q, segments)
	slices.SortFunc(s.segments, byLastDescending)
	return s
}

// segmentsFor returns the segments that may hold events that match q.
func segmentsFor(q audit.Query, segments []Segment) []Segment {
	// Stored data can be mixed: 0.27.0 appended all its forwarded requests to a routine segment if there was no Forwarded
	// one. A routine segment is known to be pure only if it began after a Forwarded one, with a margin for late events.
	pureSince := int64(math.MaxInt64)
	for _, s := range segments {
		if s.class() == audit.Forwarded {
			pureSince = min(pureSince, s.First+time.Minute.Microseconds())
		}
	}

	return slices.DeleteFunc(slices.Clone(segments), func(s Segment) bool {
		mayBeMixed := s.isRoutine() && s.First < pureSince
		isNeeded := q.MayMatch(s.class()) || (mayBeMixed && q.MayMatch(audit.Forwarded))
		return !isNeeded
	})
}

// lookUp restricts the search to the chunks indexed under ids.
func (s *search) lookUp(ids ...string) {
	s.keys = nil
	for _, id := range ids {
		s.keys = append(s.keys, requestKey(id))
	}
	s.segmentStep = maxReads // a request may be in any segment, so read as many as possible at once
}

// latestEnd returns the latest possible end time of an event that matches q, in Unix microseconds.
func latestEnd(q audit.Query) int64 {
	end := int64(math.MaxInt64)
	if !q.Until.IsZero() {
		end = q.Until.UnixMicro()
	}
	if !q.Before.IsZero() {
		end = min(end, q.Before.UnixNano/1000)
	}
	return end
}

// endEarly returns a short page once the search has scanned q.MaxScan events. The page contains the events that are
// newer than everything still unread, and the next page continues from there.
func (s *search) endEarly(q audit.Query) (page audit.Page, ok bool) {
	if q.MaxScan == 0 || s.scanned < q.MaxScan {
		return page, false
	}

	var unread int64 // latest possible end time of an unread event
	if len(s.segments) > 0 {
		unread = s.segments[0].Last
	}
	if len(s.chunks) > 0 {
		unread = max(unread, s.chunks[0].Key)
	}
	if unread+1 >= s.end {
		return page, false // the next page would start where this one did
	}

	q.Since = time.UnixMicro(unread + 1) // never widens the query, because prune dropped everything older than Since
	if page = q.Select(s.found); page.Next.IsZero() {
		page.Next = audit.Position{UnixNano: q.Since.UnixNano()}
	}
	return page, true
}

// prune drops the segments and chunks that can't contribute to the page.
func (s *search) prune() {
	since := s.query.Since
	if len(s.found) > 0 && len(s.found) == s.query.Limit { // the page is full, so only newer events can still qualify
		since = s.found[0].End()
	}

	outside := func(first, last int64) bool { return last < since.UnixMicro() || first > s.end }
	s.segments = slices.DeleteFunc(s.segments, func(s Segment) bool { return outside(s.First, s.Last) })
	s.chunks = slices.DeleteFunc(s.chunks, func(c chunk) bool { return outside(c.first, c.Key) })
}

// readIndexes looks up the search's keys in the next segments and queues the chunks that it finds.
func (s *search) readIndexes(ctx context.Context) error {
	segments := take(&s.segments, &s.segmentStep)
	for _, key := range s.keys {
		if err := s.readIndex(ctx, segments, key); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) readIndex(ctx context.Context, segments []Segment, key int64) error {
	addresses := make([]Address, len(segments))
	for i, segment := range segments {
		addresses[i] = segment.indexAddress(key)
	}

	values, err := s.storage.Read(ctx, addresses)
	if err != nil {
		return err
	}

	for i, segment := range segments {
		chunks, ok := segment.decodeIndex(key, values[i])
		if !ok {
			return fmt.Errorf("%w in the index of segment %s", errDamaged, segment.Name)
		}
		s.chunks = append(s.chunks, chunks...)
	}
	slices.SortFunc(s.chunks, func(a, c chunk) int { return cmp.Compare(c.Key, a.Key) })
	return nil
}

// readChunks reads the next chunks and keeps the newest matches found so far.
func (s *search) readChunks(ctx context.Context) error {
	var addresses []Address
	for _, c := range take(&s.chunks, &s.chunkStep) {
		addresses = append(addresses, c.Address)
	}

	values, err := s.storage.Read(ctx, addresses)
	if err != nil {
		return err
	}

	for i, address := range addresses {
		if err := s.decode(values[i]); err != nil {
			return fmt.Errorf("%w in segment %s: %w", errDamaged, address.Segment, err)
		}
	}

	// Sort only once the page is full. From then on, prune uses the oldest match to skip older chunks.
	if s.query.Limit > 0 && len(s.found) >= s.query.Limit {
		s.found = s.query.Select(s.found).Entries
	}
	return nil
}

// decode decompresses chunks and collects the events that match the query.
func (s *search) decode(chunks []byte) error {
	lines, err := decompressor().DecodeAll(chunks, nil)
	if err != nil {
		return err
	}

	start := `{"request_id":"` + s.query.RequestID
	for line := range bytes.Lines(lines) {
		s.scanned++
		otherID := s.query.RequestID != "" && !strings.EqualFold(string(line[:min(len(line), len(start))]), start)
		if otherID || !containsAll(line, s.texts) || !containsAny(line, s.oneOf) { // comparing bytes is much faster than parsing the line
			continue
		}
		if s.lock.rulesOut(line) || (s.query.ID != "" && !mayHaveID(line, s.ids)) {
			continue
		}

		entry, err := audit.ParseEntry(bytes.Clone(line))
		if err != nil {
			return err
		}
		if s.query.Matches(entry) {
			s.found = append(s.found, entry)
		}
	}
	return nil
}

// take removes and returns up to step elements from the front of list, then increases step.
func take[T any](list *[]T, step *int) []T {
	taken := (*list)[:min(len(*list), *step)]
	*list = (*list)[len(taken):]
	*step = min(*step*4, maxReads)
	return taken
}
