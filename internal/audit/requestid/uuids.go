package requestid

import (
	"regexp"
	"slices"
	"strings"
)

const (
	uuidSize = 36 // length in bytes, with hyphens

	// gap separates a secret's name from its value. It excludes punctuation that ends a clause or starts a log line, because
	// a request id often follows, as in "Invalid key (UUID)". It also excludes / and -, which join the parts of a name.
	gap = `(?:[^\w.,(\[/-]+|` + separator + opening + `)`
)

var (
	// secretUUID matches a UUID after a secret's name, as in "X-Secret-Key: UUID", "Bearer NAME:UUID" or "key=live-UUID".
	secretUUID = regexp.MustCompile(`(?i)(?:` + secretLabel + `|key|secret|password)` + gap + `(?:value\W+|[\w-]+[:.|-])?` + dashedUUID.String())

	// labeledUUID matches a UUID that is explicitly labeled as an id, even by an XML tag. It skips OpenID's
	// auth_req_id, which is a secret.
	labeledUUID = regexp.MustCompile(`(?i)(?:\breq|request|correlation|trace)[-_ ]?id(?:>|` + separator + opening + `)` + dashedUUID.String())

	// loggedPath matches a path in a log line. A path like /reset-password isn't a label for the value after it.
	loggedPath = regexp.MustCompile(`[\s"]/[\w/.-]*\s`)
)

// secretUUIDs returns the UUIDs that follow a secret's name. It skips those that text also labels as ids, because some
// clients use their Idempotency-Key as the request id.
func secretUUIDs(text string) (secrets []secret) {
	matches := secretUUID.FindAllString(loggedPath.ReplaceAllString(text, " / "), -1)
	if len(matches) == 0 {
		return nil
	}

	isID := map[string]bool{}
	for _, match := range slices.Concat(labeledUUID.FindAllString(text, -1), namedUUID.FindAllString(text, -1)) {
		isID[finalUUID(match)] = true
	}

	for _, match := range matches {
		if value := finalUUID(match); !isID[value] {
			secrets = append(secrets, secret{value: value})
		}
	}
	return secrets
}

// appendLabeledUUIDs appends the UUIDs that text labels as ids. In compact text, idsWithin misses most of them.
func appendLabeledUUIDs(ids []string, text string) []string {
	for _, match := range labeledUUID.FindAllString(text, maxPastedIDs) {
		if id := finalUUID(match); len(ids) < maxPastedIDs && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// finalUUID returns the UUID at the end of match, in lowercase.
func finalUUID(match string) string { return strings.ToLower(match[len(match)-uuidSize:]) }
