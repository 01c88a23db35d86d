package testkit

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// SavedForms returns text in the various encodings and line endings that editors may use, keyed by format name.
func SavedForms(text string) map[string]string {
	wide := func(order binary.ByteOrder, units []uint16) string {
		data, _ := binary.Append(nil, order, units) // can't fail for integer slices
		return string(data)
	}

	windows := "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")
	return map[string]string{
		"CRLF":     strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":       strings.ReplaceAll(text, "\n", "\r"),
		"BOM":      windows,
		"UTF-16LE": wide(binary.LittleEndian, utf16.Encode([]rune(windows))),
		"UTF-16BE": wide(binary.BigEndian, utf16.Encode([]rune(windows))),
	}
}
