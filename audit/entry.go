package audit

import (
	"encoding/json"
	"fmt"
)

// Entry is an event with its line, so that it's encoded only once. Entries are shared: don't change them.
type Entry struct {
	Event
	Line []byte `json:"-"` // the event's line in the audit log, with the line feed
}

// NewEntry encodes an event.
func NewEntry(e Event) *Entry {
	entry := &Entry{Event: e}
	entry.Line = entry.encode()
	return entry
}

// ParseEntry decodes a line of the audit log. The entry keeps the line.
func ParseEntry(line []byte) (*Entry, error) {
	entry := &Entry{Line: line}
	if entry.decode(string(line)) {
		return entry, nil
	}

	entry.Event = Event{}
	if err := json.Unmarshal(line, &entry.Event); err != nil {
		return nil, fmt.Errorf("invalid audit line: %w", err)
	}
	return entry, nil
}
