package configs

import (
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/badsecret"
	"github.com/project-locks/gateway/internal/setup/input"
)

// keepJoined returns the secrets to accept after a change of the secret file, and the lines that have two of them.
//
// Appending to a file without a final line break joins two secrets, which would invalidate every key of the first. So a
// secret that has vanished stays valid while the line that has swallowed it is there. Rejecting the whole file instead
// would also keep a leaked secret that the same change removes.
func (p *problems) keepJoined(last keyVersion, data []byte, inFile []Secret) (secrets []Secret, joined map[string]bool) {
	before := textsOf(last.Secrets)
	texts := textsOf(inFile)
	missing := slices.DeleteFunc(slices.Clone(before), func(secret string) bool { return slices.Contains(texts, secret) })

	joined = map[string]bool{}
	for _, line := range secretLines(data) {
		position := slices.Index(texts, line.literal) // a comment has none
		wasIntact := slices.Contains(before, line.literal) && !last.joined[line.literal]
		if position < 0 || wasIntact {
			continue
		}

		if kept := leadingSecrets(line.literal, missing); len(kept) > 0 {
			// The old secret goes in front, so that the one that signs stays the same.
			texts = slices.Insert(texts, position, kept...)
			joined[line.literal] = true
			p.warn(line.location(), badsecret.Joined)
		}
	}
	return distinctSecrets(texts), joined
}

// leadingSecrets returns the vanished secrets that a line begins with, in both their forms, if another secret can follow them.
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
