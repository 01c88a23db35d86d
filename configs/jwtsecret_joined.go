package configs

import (
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/badsecret"
	"github.com/project-locks/gateway/internal/setup/input"
)

// keepJoined returns the secrets to accept after the secret file changes, along with the set of lines on which two
// secrets have run together.
//
// Appending to a file with no trailing newline joins two secrets, which would invalidate every key signed with the
// first. To prevent that, the first secret stays valid for as long as the joined line is in the file. Rejecting the
// whole file would be worse: a leaked secret that was removed in the same edit would stay valid too.
func (p *problems) keepJoined(last keyVersion, data []byte, inFile []Secret) (secrets []Secret, joined map[string]bool) {
	before := textsOf(last.Secrets)
	texts := textsOf(inFile)
	missing := slices.DeleteFunc(slices.Clone(before), func(secret string) bool { return slices.Contains(texts, secret) })

	joined = map[string]bool{}
	for _, line := range secretLines(data) {
		position := slices.Index(texts, line.literal) // -1 for a comment
		wasIntact := slices.Contains(before, line.literal) && !last.joined[line.literal]
		if position < 0 || wasIntact {
			continue
		}

		if kept := leadingSecrets(line.literal, missing); len(kept) > 0 {
			// Insert the old secret before the joined one so that the signing secret doesn't change.
			texts = slices.Insert(texts, position, kept...)
			joined[line.literal] = true
			p.warn(line.location(), badsecret.Joined)
		}
	}
	return distinctSecrets(texts), joined
}

// leadingSecrets returns the literal and cleaned forms of each missing secret that is a prefix of line, provided that
// the rest of the line is long enough to be another secret.
func leadingSecrets(line string, missing []string) (forms []string) {
	for _, secret := range missing {
		rest, begins := strings.CutPrefix(line, secret)
		if !begins || len(rest) < auth.MinSecretBytes {
			continue
		}

		forms = append(forms, secret)
		if clean := input.Clean(secret); slices.Contains(missing, clean) {
			forms = append(forms, clean)
		}
	}
	return forms
}

func textsOf(secrets []Secret) (texts []string) {
	for _, secret := range secrets {
		texts = append(texts, string(secret.Bytes()))
	}
	return texts
}
