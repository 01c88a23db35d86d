package lockapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"strconv"

	"github.com/project-locks/gateway/internal/setup/input"
)

// leaseBody is the body of an acquire or a renewal.
type leaseBody struct {
	ttlSeconds int64
	slots      int64
	hasSlots   bool
}

var (
	errShape  = errors.New("one JSON object with exactly the member ttl_seconds")
	errOthers = errors.New("a JSON object with only a 'ttl_seconds' field and, when acquiring a lock, an optional 'slots' field")
	errQuotes = errors.New("JSON with straight double quotes (your shell or editor may have changed them)")
	errNumber = errors.New("a JSON object in which 'ttl_seconds' is a plain integer")
	errSlots  = errors.New("a JSON object in which the optional 'slots' field is a plain integer")
)

// decodeBody parses the body of an acquire or a renewal. If the body isn't plain JSON, it also tries the text encodings
// commonly used on Windows.
func decodeBody(body []byte) (leaseBody, error) {
	if decoded, err := decodeObject(body); err == nil {
		return decoded, nil
	}

	// Convert the body to UTF-8 and try again. If it's still invalid, choose the error that best explains the mistake.
	text := input.Text(body)
	isObject := bytes.Contains(text, []byte("{"))
	if isObject && bytes.Contains(text, []byte("ttl_seconds")) && !bytes.Contains(text, []byte(`"`)) {
		return leaseBody{}, errQuotes
	}

	decoded, err := decodeObject(text)
	if errors.Is(err, errShape) && bytes.Contains(text, []byte("slot")) {
		return decoded, errOthers
	}
	return decoded, err
}

const jsonSpace = " \t\r\n"

// decodeObject accepts exactly {"ttl_seconds": N}, with or without "slots": N. Its error says what the body should be.
func decodeObject(body []byte) (decoded leaseBody, err error) {
	members, opened := bytes.CutPrefix(bytes.Trim(body, jsonSpace), []byte("{"))
	members, closed := bytes.CutSuffix(members, []byte("}"))
	if !opened || !closed {
		return decoded, errShape
	}

	hasTTL := false
	for member := range bytes.SplitSeq(members, []byte(",")) { // valid names and numbers never contain a comma
		name, value, _ := bytes.Cut(member, []byte(":"))
		name = bytes.Trim(name, jsonSpace)
		value = bytes.Trim(value, jsonSpace)

		switch {
		case !json.Valid(value):
			err = errShape
		case !hasTTL && isName(name, "ttl_seconds"):
			hasTTL = true
			decoded.ttlSeconds, err = wholeNumber(value, errNumber)
		case !decoded.hasSlots && isName(name, "slots"):
			decoded.hasSlots = true
			decoded.slots, err = wholeNumber(value, errSlots)
		default:
			err = errShape
		}
		if err != nil {
			return leaseBody{}, err
		}
	}

	if !hasTTL {
		return leaseBody{}, errShape
	}
	return decoded, nil
}

// wholeNumber parses a JSON value as an integer. For any other value, it returns the given error.
func wholeNumber(value []byte, invalid error) (int64, error) {
	number, err := strconv.ParseInt(string(value), 10, 64)
	switch {
	case errors.Is(err, strconv.ErrRange):
		return math.MaxInt64, nil // the caller refuses this as out of range
	case err != nil:
		return 0, invalid
	}
	return number, nil
}

// isName reports whether quoted is a JSON string that decodes to want.
func isName(quoted []byte, want string) bool {
	if string(quoted) == `"`+want+`"` {
		return true
	}
	var name string // decode it, in case it contains escapes
	return json.Unmarshal(quoted, &name) == nil && name == want
}
