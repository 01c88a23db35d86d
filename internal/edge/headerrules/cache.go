package headerrules

import "bytes"

// HasCacheDirective reports whether a Cache-Control value contains directive, with or without an argument.
func HasCacheDirective(value []byte, directive string) bool {
	for item := range bytes.SplitSeq(value, []byte(",")) {
		if name, _, _ := bytes.Cut(item, []byte("=")); bytes.EqualFold(bytes.TrimSpace(name), []byte(directive)) {
			return true
		}
	}
	return false
}
