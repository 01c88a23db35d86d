package logfile

import (
	"bytes"
	"regexp"
)

// Flaw explains why a line that appears to contain events can't be read, and how to fix it. It never quotes the line.
type Flaw string

const (
	noFlaw Flaw = "" // the line is either a valid event or unrelated text

	mixedWithGzip  Flaw = "gzip data and text are mixed on this line. Pass the files separately, or join them with zcat -f"
	notUTF8        Flaw = "it isn't UTF-8 text. Save the whole file as UTF-8"
	tooLong        Flaw = "it's longer than 1 MiB. Each event needs its own line"
	severalEvents  Flaw = "it contains several events. Each needs its own line"
	notJSON        Flaw = "it looks like an event but is truncated or isn't JSON. If the input is indented JSON, pass it through jq -c"
	unknownWrapper Flaw = "it seems to contain an event nested in other JSON. A nested event must be the entire value of log, message, MESSAGE or line"
)

func missing(field string) Flaw {
	return Flaw(`it looks like an event, but is missing the field "` + field + `". Use the lines as the gateway wrote them`)
}

func unreadable(field string) Flaw {
	return Flaw(`it looks like an event, but its field "` + field + `" can't be read. Use the lines as the gateway wrote them`)
}

// gzipStart is the signature at the start of gzip data.
const gzipStart = "\x1f\x8b\x08"

func hasGzip(text []byte) bool { return bytes.Contains(text, []byte(gzipStart)) }

// eventMarker matches the operation field of common events, regardless of how the quotes are escaped. It's used only
// for warnings.
var eventMarker = regexp.MustCompile(`operation["\\]+: ?["\\]+(?:forward|acquire|renew|release)["\\]`)

// flawOfText returns the flaw of a line that has no valid JSON object.
func flawOfText(line []byte) Flaw {
	isCutOff := bytes.HasPrefix(line, []byte(`{"request_id":"`))

	switch signs := len(eventMarker.FindAll(line, 2)); {
	case hasGzip(line):
		return mixedWithGzip
	case signs > 1:
		return severalEvents
	case signs > 0, isCutOff:
		return notJSON
	case bytes.Contains(line, []byte("{\x00")): // UTF-32, or UTF-16 without a byte order mark
		return notUTF8
	}
	return noFlaw
}

// flawOfObject returns the flaw of a valid JSON object that isn't an event itself.
func flawOfObject(object []byte) Flaw {
	switch len(eventMarker.FindAll(object, 2)) {
	case 0:
		return noFlaw
	case 1:
		return unknownWrapper
	}
	return severalEvents
}
