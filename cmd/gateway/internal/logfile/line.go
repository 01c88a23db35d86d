package logfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"regexp"

	"github.com/project-locks/gateway/audit"
)

// parse returns the event in a line, or nil. If the line looks like an event but can't be read, the Flaw says why.
// Other lines, such as those of the service log, have no flaw.
func parse(line []byte) (*audit.Entry, Flaw) {
	prefix, object := cutObject(line)
	if hasGzip(prefix) {
		return nil, mixedWithGzip
	}

	// This is a shortcut for nearly all events. With the opening quote, the search for msg would stop at every member.
	mayWrapText := bytes.Contains(object, []byte(`{\"`))
	mayBeServiceLog := bytes.Contains(object, []byte(`msg"`))
	if !mayWrapText && !mayBeServiceLog {
		if e, _ := decode(object); e != nil {
			return e, noFlaw
		}
	}

	members := membersOf(object)
	if members == nil {
		return nil, flawOfText(line)
	}

	// A wrapper may have a parsed copy of the event's members too, but with the shipper's own time.
	wrapped, inner := members.wrapped()
	if wrapped == nil {
		return members.event(object)
	}
	e, flaw := inner.event(wrapped)
	if e != nil || inner.isServiceLog() {
		return e, noFlaw
	}

	e, outerFlaw := members.event(object)
	if e != nil {
		return e, noFlaw
	}
	return nil, cmp.Or(flaw, outerFlaw)
}

// labels matches the labels that Loki's logcli prints before a line, like {app="gateway", pod="a"}. They may be empty.
var labels = regexp.MustCompile(`^\{(?:[\w.]+="(?:[^"\\]|\\.)*",? ?)*\}`)

// cutObject splits a line before its JSON object, and drops what follows that. The object is nil if there are no braces.
func cutObject(line []byte) (prefix, object []byte) {
	start := bytes.IndexByte(line, '{')
	if start >= 0 && !bytes.HasPrefix(line[start:], []byte(`{"`)) {
		afterLabels := start + len(labels.Find(line[start:]))
		start = afterLabels + max(0, bytes.IndexByte(line[afterLabels:], '{'))
	}

	end := bytes.LastIndexByte(line, '}')
	if start < 0 || end < start {
		return line, nil
	}
	return line[:start], line[start : end+1]
}

// decode returns the event that an object is, or else the name of a field that is missing or unreadable.
func decode(object []byte) (e *audit.Entry, badField string) {
	e, err := audit.ParseEntry(object)
	if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, wrongType.Field
	}

	switch {
	case err != nil, e.Time.IsZero(): // the errors of a time have no type that names the field
		return nil, "time"
	case e.Summary != "", e.Begins != "":
		return e, ""
	case e.Operation == "":
		return nil, "operation"
	case e.Operation == audit.Forward && e.Status == 0: // it would count as a success
		return nil, "status"
	}
	return e, ""
}

// members are those of a JSON object.
type members map[string]json.RawMessage

// membersOf returns nil unless the whole text is one JSON object.
func membersOf(text []byte) (m members) {
	if json.Unmarshal(text, &m) != nil {
		return nil
	}
	return m
}

func (m members) has(name string) bool { return m[name] != nil }

// isServiceLog reports whether the object is a line of the service log, which can have an operation too. A level alone
// doesn't show that, because shippers add one to events.
func (m members) isServiceLog() bool { return m.has("level") && m.has("msg") }

// event returns the event that the object with these members is, or its flaw.
func (m members) event(object []byte) (*audit.Entry, Flaw) {
	if m.isServiceLog() {
		return nil, noFlaw
	}

	e, badField := decode(object)
	switch {
	case e != nil:
		return e, noFlaw
	case !m.looksLikeEvent():
		return nil, flawOfObject(object)
	case m.has(badField):
		return nil, unreadable(badField)
	}
	return nil, missing(badField)
}

// looksLikeEvent reports whether the members are an event's. The logs of other programs often have one of these names.
func (m members) looksLikeEvent() bool {
	hasID := m.has("request_id") || m.has("summary")
	isForwarded := string(m["operation"]) == `"`+audit.Forward+`"`
	hasSecondSign := m.has("operation") || m.has("gateway")
	return isForwarded || (hasID && hasSecondSign)
}

// wrapperMembers are where Docker, Fluent Bit, CloudWatch, the journal and Loki put a program's line.
var wrapperMembers = []string{"log", "message", "MESSAGE", "line"}

// wrapped returns the object that a wrapper has as the whole value of a member, as text or as JSON. It returns nil if
// there is none.
func (m members) wrapped() (object []byte, inner members) {
	if m.isServiceLog() {
		return nil, nil
	}

	for _, name := range wrapperMembers {
		object = m[name]
		var text string
		if json.Unmarshal(object, &text) == nil {
			object = bytes.TrimSpace([]byte(text))
		}

		if inner = membersOf(object); inner != nil {
			return object, inner
		}
	}
	return nil, nil
}
