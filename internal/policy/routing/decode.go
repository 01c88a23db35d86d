package routing

import (
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// maxDecodings is the maximum depth of nested percent-encoding in a path. Anything deeper is treated as an attack.
const maxDecodings = 8

// decodeFully returns a segment as the most lenient upstream would read it. ok is false if the segment has too many
// levels of encoding or contains a NUL byte. A NUL is ambiguous: some upstreams end the path there, and others skip it.
func decodeFully(segment string) (_ string, ok bool) {
	for range maxDecodings + 1 {
		// Decode one level in each pass, until nothing changes.
		decoded := toASCII(decodeEscapes(segment))
		if strings.Contains(decoded, "\x00") {
			break
		}

		// Drop control characters only when nothing is left to decode. Any earlier, strings.Map would also replace
		// partial UTF-8 sequences that a later pass could still complete.
		if decoded == segment {
			decoded = strings.Map(dropControls, segment)
		}

		if decoded == segment {
			return segment, true
		}
		segment = decoded
	}
	return "", false
}

// nextName returns a path's first segment and the remainder. Like the most lenient upstream, it skips empty segments
// and strips parameters and trailing dots. name is "" at the end of the path.
func nextName(path string) (name, rest string) {
	for name == "" && path != "" {
		name, path, _ = strings.Cut(path, "/")
		if end := strings.IndexAny(name, pathEnds); end >= 0 {
			name = name[:end]
		}
		if name != ".." {
			name = strings.TrimRight(name, ".")
		}
	}
	return name, path
}

func dropControls(r rune) rune {
	if r <= ' ' || r == 0x7f {
		return -1
	}
	return r
}

// foldTurkishI replaces the letters that some servers case-fold to i. The only other letters that fold to ASCII are
// look-alikes, which toASCII converts.
func foldTurkishI(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "ı", "i"), "İ", "i")
}

// toASCII normalizes a path as some upstreams do. It converts overlong UTF-8 and look-alikes, such as full-width
// characters, to ASCII, and backslashes to slashes.
func toASCII(path string) string {
	var b []byte // the converted form of path[:done]
	done := 0
	for i, r := range path {
		switch {
		case r < utf8.RuneSelf:
		case r == utf8.RuneError:
			if c, size := overlong(path[i:]); size > 0 {
				b = append(append(b, path[done:i]...), c)
				done = i + size
			}
		default:
			if ascii := norm.NFKC.PropertiesString(path[i:]).Decomposition(); isASCII(ascii) {
				b = append(append(b, path[done:i]...), ascii...)
				done = i + utf8.RuneLen(r)
			}
		}
	}

	if done > 0 {
		path = string(b) + path[done:]
	}
	return strings.ReplaceAll(path, "\\", "/")
}

func isASCII(text []byte) bool {
	return len(text) > 0 && !slices.ContainsFunc(text, func(c byte) bool { return c >= utf8.RuneSelf })
}

// overlong decodes an overlong UTF-8 encoding (two to six bytes) of an ASCII character at the start of text. size is 0
// if there is none.
func overlong(text string) (c byte, size int) {
	size = bits.LeadingZeros8(^text[0]) // leading ones in the first byte
	if size < 2 || size > 6 || len(text) < size {
		return 0, 0
	}

	// Decode as usual for UTF-8: the first byte's remaining bits, then six bits from each continuation byte.
	value := uint32(text[0]) & (0x7f >> size)
	for _, next := range []byte(text[1:size]) {
		if next&0xc0 != 0x80 {
			return 0, 0
		}
		value = value<<6 | uint32(next&0x3f)
	}
	if value >= utf8.RuneSelf {
		return 0, 0
	}
	return byte(value), size
}

// decodeEscapes decodes %XX and %uXXXX once.
func decodeEscapes(path string) string {
	if !strings.Contains(path, "%") {
		return path
	}

	b := make([]byte, 0, len(path))
	for i := 0; i < len(path); {
		if path[i] != '%' {
			b = append(b, path[i])
			i++
		} else if r, ok := unhex(path[i+1:], 2); ok {
			b = append(b, byte(r)) //nolint:gosec // two digits are a byte
			i += len("%XX")
		} else if r, ok := unhex(path[min(i+2, len(path)):], 4); ok && path[i+1]|0x20 == 'u' {
			b = utf8.AppendRune(b, r)
			i += len("%uXXXX")
		} else {
			b = append(b, path[i])
			i++
		}
	}
	return string(b)
}

// unhex parses the given number of hex digits at the start of text. It avoids strconv, which allocates its errors.
func unhex(text string, digits int) (value rune, ok bool) {
	if len(text) < digits {
		return 0, false
	}

	for _, c := range []byte(text[:digits]) {
		switch lower := c | 0x20; {
		case '0' <= c && c <= '9':
			value = value<<4 | rune(c-'0')
		case 'a' <= lower && lower <= 'f':
			value = value<<4 | rune(lower-'a'+10)
		default:
			return 0, false
		}
	}
	return value, true
}
