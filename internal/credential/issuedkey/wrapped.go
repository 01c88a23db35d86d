package issuedkey

import (
	"bytes"
	"iter"

	"golang.org/x/net/http/httpguts"
)

// CandidateHashes yields the hashes under which credential may be registered. The first is the hash of the whole credential.
// It's followed by the hashes of any adoptable keys wrapped inside, as in token="KEY", outermost first.
//
// Callers must stop at the first hash that matches an adopted key, even if that key is no longer valid. Otherwise a
// revoked key could authenticate as a different key.
func CandidateHashes(credential []byte) iter.Seq[Hash] {
	return func(yield func(Hash) bool) {
		if !yield(HashOf(credential)) {
			return
		}
		for _, key := range innerKeys(credential) {
			if !yield(HashOf(key)) {
				return
			}
		}
	}
}

// innerKeys returns the keys wrapped inside credential. It strips each of the three kinds of wrapper at most once, so
// CandidateHashes computes at most four hashes per credential.
func innerKeys(credential []byte) (keys [][]byte) {
	if FormOf(credential) != Adoptable {
		return nil
	}

	unwrap := func(inner []byte) {
		if FormOf(inner) == Adoptable {
			keys = append(keys, inner)
			credential = inner
		}
	}
	unwrap(tokenParameter(credential))
	unwrap(afterRowID(credential))
	unwrap(withPluses(credential))
	return keys
}

// withPluses restores the unescaped plus signs that query decoding turned into spaces. It returns nil if there are no spaces.
func withPluses(credential []byte) []byte {
	if !bytes.Contains(credential, []byte(" ")) {
		return nil
	}
	return bytes.ReplaceAll(credential, []byte(" "), []byte("+"))
}

// afterRowID returns the secret from a Laravel Sanctum token, which has the form ID|SECRET. The id can be a number, a
// UUID or a ULID. For any other credential, it returns nil.
func afterRowID(credential []byte) []byte {
	id, secret, _ := bytes.Cut(credential, []byte("|"))
	if len(id) == 0 || len(bytes.TrimLeft(id, digits+"-")) > 0 {
		return nil
	}
	return secret
}

const (
	blanks = " \t"

	// parameterEnds lists the parameter separators: the comma from RFC 9110, and the semicolon, which Rails also accepts.
	parameterEnds = ",;"
)

// tokenParameter returns the key in a list like token="KEY", nonce="1" (RFC 9110, section 11.2). It returns nil if the
// list is malformed or has two "token" parameters. In those cases, the gateway and the upstream API might extract
// different keys.
func tokenParameter(list []byte) (key []byte) {
	hasToken := false
	for {
		if list = bytes.TrimLeft(list, blanks+parameterEnds); len(list) == 0 {
			return key
		}

		name, rest, hasValue := bytes.Cut(list, []byte("="))
		name = bytes.TrimRight(name, blanks)
		if !hasValue || !httpguts.ValidHeaderFieldName(string(name)) {
			return nil
		}

		value, rest, ok := cutValue(bytes.TrimLeft(rest, blanks))
		isToken := bytes.EqualFold(name, []byte("token"))
		if !ok || (isToken && hasToken) {
			return nil
		}

		if isToken {
			key = value
			hasToken = true
		}
		list = rest
	}
}

// cutValue returns the parameter value at the start of text, and the text that follows it. An unquoted value may
// contain anything but a separator, because some clients don't quote values that need it, such as base64.
func cutValue(text []byte) (value, rest []byte, ok bool) {
	if !bytes.HasPrefix(text, []byte(`"`)) {
		end := bytes.IndexAny(text, parameterEnds)
		if end < 0 {
			end = len(text)
		}
		return bytes.TrimRight(text[:end], blanks), text[end:], true
	}

	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == '"':
			rest = bytes.TrimLeft(text[i+1:], blanks)
			return value, rest, len(rest) == 0 || bytes.ContainsAny(rest[:1], parameterEnds)
		case text[i] == '\\' && i+1 < len(text):
			i++
		}
		value = append(value, text[i])
	}
	return nil, nil, false
}

// Matches reports whether text is the key with this hash, possibly inside a wrapper.
func (h Hash) Matches(text string) bool {
	for hash := range CandidateHashes([]byte(text)) {
		if hash == h {
			return true
		}
	}
	return false
}
