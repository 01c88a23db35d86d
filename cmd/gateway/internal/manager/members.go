package manager

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Members is a JSON object as the gateway sent it, so that commands also show what a newer gateway adds.
type Members map[string]json.RawMessage

func decodeTwice(data []byte, fields any, members *Members) error {
	return errors.Join(json.Unmarshal(data, fields), json.Unmarshal(data, members))
}

// Without returns a copy that lacks some members.
func (m Members) Without(names ...string) Members {
	rest := maps.Clone(m)
	for _, name := range names {
		delete(rest, name)
	}
	return rest
}

// Names returns the names of the members, in order.
func (m Members) Names() []string { return slices.Sorted(maps.Keys(m)) }

// Text returns a member's value for people. It's empty for null, false and an empty list.
func (m Members) Text(name string) string {
	var text string
	var list []string
	switch value := m[name]; {
	case json.Unmarshal(value, &text) == nil:
		return text
	case json.Unmarshal(value, &list) == nil:
		return strings.Join(list, ",")
	case string(value) == "false":
		return ""
	default:
		return string(value)
	}
}

// String returns the members that have a value, in the form in which gateway project set takes them.
func (m Members) String() string {
	var pairs []string
	for _, name := range m.Names() {
		text := m.Text(name)
		if strings.ContainsAny(text, ` ="`) {
			text = strconv.Quote(text) // the quotes keep a name from passing for several members
		}
		if text != "" {
			pairs = append(pairs, name+"="+text)
		}
	}
	return strings.Join(pairs, " ")
}
