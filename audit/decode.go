package audit

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// decode parses a line in the format that encode writes and reports whether it succeeded. It's several times faster
// than encoding/json, which matters because a report reads millions of lines. Any other line, such as one with an
// escape, extra whitespace or an unknown field, is left to encoding/json. A fuzz test checks that the two agree.
//
// The event's strings share memory with line.
func (e *Event) decode(line string) bool {
	rest, isObject := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "{")
	if !isObject || mayNeedUnescaping(rest) {
		return false
	}

	event := reflect.ValueOf(e).Elem()
	for index := 0; ; {
		var name, value string
		name, rest = cutValue(rest)
		index = fieldIndex(name, index)
		if index < 0 || !strings.HasPrefix(rest, ":") {
			return false
		}

		value, rest = cutValue(rest[1:])
		if !setField(event.Field(index), value) {
			return false
		}

		if !strings.HasPrefix(rest, ",") {
			return rest == "}"
		}
		rest = rest[1:]
	}
}

// memberNames holds the quoted JSON name of each Event field.
var memberNames = func() (names []string) {
	for field := range reflect.TypeFor[Event]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, `"`+name+`"`)
	}
	return names
}()

// fieldIndex returns the index of the Event field with the given JSON name, or -1. Fields usually appear in declaration
// order, so searching forward from the previous one is faster than a map lookup.
func fieldIndex(name string, previous int) int {
	if distance := slices.Index(memberNames[previous:], name); distance >= 0 {
		return previous + distance
	}
	return slices.Index(memberNames, name)
}

// mayNeedUnescaping reports whether text contains a backslash or anything other than printable ASCII. It checks eight
// bytes at a time because a byte-by-byte loop accounted for a tenth of a report's run time.
func mayNeedUnescaping(text string) bool {
	const eachByte = 0x0101010101010101
	for ; len(text) >= 8; text = text[8:] {
		word := binary.LittleEndian.Uint64([]byte(text[:8]))

		// Each expression sets the high bit of any byte that matches.
		belowSpace := word - ' '*eachByte
		aboveTilde := word | (word + eachByte)
		backslash := (word ^ '\\'*eachByte) - eachByte
		if (belowSpace|aboveTilde|backslash)&(0x80*eachByte) != 0 {
			return true
		}
	}

	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '\\' {
			return true
		}
	}
	return false
}

// cutValue splits text after its first value, which is either a quoted string (including the quotes) or everything up
// to a comma or closing brace. If the value is unterminated, value is empty.
func cutValue(text string) (value, rest string) {
	end := 0
	if !strings.HasPrefix(text, `"`) {
		end = max(0, strings.IndexAny(text, ",}"))
	} else if length := strings.IndexByte(text[1:], '"'); length >= 0 {
		end = length + len(`""`)
	}
	return text[:end], text[end:]
}

// setField parses value into field and reports whether it was valid for the field's type.
func setField(field reflect.Value, value string) (ok bool) {
	isString := strings.HasPrefix(value, `"`)
	switch kind := field.Kind(); {
	case kind == reflect.String && isString:
		field.SetString(value[1 : len(value)-1])
		return true
	case kind == reflect.Bool:
		field.SetBool(true)
		return value == "true"
	case field.CanInt():
		n, err := strconv.ParseInt(value, 10, field.Type().Bits())
		field.SetInt(n)
		return err == nil && isPlainNumber(value)
	case field.CanFloat():
		n, err := strconv.ParseFloat(value, 64)
		field.SetFloat(n)
		return err == nil && isPlainNumber(value)
	}

	at, isTime := reflect.TypeAssert[*time.Time](field.Addr())
	return isTime && isString && at.UnmarshalJSON([]byte(value)) == nil
}

// isPlainNumber reports whether a number accepted by strconv is also valid JSON and has no sign or exponent.
func isPlainNumber(text string) bool {
	whole, _, _ := strings.Cut(text, ".")
	hasOnlyDigits := !strings.ContainsFunc(text, func(c rune) bool { return (c < '0' || c > '9') && c != '.' })
	hasLeadingZero := len(whole) > 1 && whole[0] == '0'
	return hasOnlyDigits && whole != "" && !hasLeadingZero && !strings.HasSuffix(text, ".")
}
