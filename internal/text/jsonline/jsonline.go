// Package jsonline encodes values as one line of JSON.
package jsonline

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Encode returns the JSON encoding of v followed by a newline. Unlike json.Marshal, it doesn't escape <, > and &, so
// names containing them stay readable and searchable. It ignores errors, so v must always be encodable.
func Encode(v any) []byte {
	var line bytes.Buffer
	encoder := json.NewEncoder(&line)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(v) // writes to a buffer can't fail
	return line.Bytes()
}

// EncodeForLog is like Encode, but also escapes each character for which HidesLine is true.
func EncodeForLog(v any) []byte {
	line := Encode(v)
	if !bytes.ContainsFunc(line, HidesLine) {
		return line
	}

	var escaped []byte
	for _, r := range string(line) {
		if !HidesLine(r) {
			escaped = utf8.AppendRune(escaped, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			escaped = fmt.Appendf(escaped, `\u%04x`, unit)
		}
	}
	return escaped
}

// HidesLine reports whether r is one of the control characters or Unicode noncharacters that JSON leaves unescaped. If
// a log line contains one, journalctl prints a placeholder instead of the line.
func HidesLine(r rune) bool {
	return r > '~' && (unicode.IsControl(r) || unicode.Is(unicode.Noncharacter_Code_Point, r))
}
