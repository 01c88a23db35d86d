package configs

import (
	"bytes"
	"errors"
	"unicode/utf8"

	"github.com/project-locks/gateway/internal/setup/input"
)

// checkEncoding refuses a secret file that could be either text or binary. A secret may contain any bytes, so
// [input.CheckText] can't be used, and a wrong reading would silently sign keys with a different secret.
func checkEncoding(data []byte) error {
	text := input.Text(data)
	hasMark := bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
	isPadded := len(data)%2 == 0 && bytes.Count(data, []byte{0}) >= len(data)/8 // UTF-16 and UTF-32 pad ASCII with zeros

	switch {
	case hasMark && !isPadded:
		return errors.New("the file begins like UTF-16, but the rest looks binary; " +
			`to keep using its bytes as they are, insert the line "# binary" before them, without an editor that converts text`)
	case isPadded && bytes.Contains(text[:min(len(text), 4)], []byte{0}):
		return errors.New("the file looks like UTF-32, or UTF-16 without a byte order mark; " +
			"save it as UTF-8, and replace any keys that were signed with its raw bytes")
	case bytes.HasSuffix(text, []byte("\x1a")) && utf8.Valid(text):
		return errors.New("the file ends with Ctrl-Z (U+001A); remove it, and replace any keys that were signed with it as part of the secret")
	}
	return nil
}
