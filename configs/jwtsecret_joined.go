package configs

import (
	"slices"
	"strings"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/badsecret"
	"github.com/project-locks/gateway/internal/setup/input"
)

// keepJoined returns the secrets to accept after the secret file changes. It also returns the lines that consist of two
// secrets joined together.
//
// If the file has no trailing newline, appending a secret joins it to the previous one. That would invalidate every key
// signed with the previous secret, so keepJoined keeps that secret valid while the joined line is in the file. It
// doesn't reject the file, because the same edit may have removed a leaked secret, and that removal must take effect.
func (v *validator) keepJoined(last keyVersion, data []byte, inFile []Secret) (secrets []Secret, joined map[string]bool) {
	before := textsOf(last.Secrets)
	texts := textsOf(inFile)
	missing := slices.DeleteFunc(slices.Clone(before), func(secret string) bool { return slices.Contains(texts, secret) })

	joined = map[string]bool{}
	var all []string
	for _, line := range secretLines(input.Text(data)) {
		wasIntact := slices.Contains(before, line.text) && !last.joined[line.text]

		// Check skipped lines too, because the appended text may have started with a note or a comment.
		if kept := leadingSecrets(line.text, missing); len(kept) > 0 && !wasIntact {
			// The first secret in the list signs keys. Put the old secret before the joined line so that the signing
			// secret doesn't change.
			all = append(all, kept...)
			joined[line.text] = true
			v.warn(line.location(), badsecret.Joined)
		}
		if slices.Contains(texts, line.text) {
			all = append(all, line.text)
		}
	}
	return distinctSecrets(all), joined
}

// leadingSecrets returns the secrets in missing that line starts with. A secret counts only if the rest of the line is
// a comment, or is long enough to be another secret.
func leadingSecrets(line string, missing []string) (leading []string) {
	for _, secret := range missing {
		rest, begins := strings.CutPrefix(line, secret)
		if begins && (len(rest) >= auth.MinSecretBytes || strings.HasPrefix(rest, "# ")) {
			leading = append(leading, secret)
		}
	}
	return leading
}

func textsOf(secrets []Secret) (texts []string) {
	for _, secret := range secrets {
		texts = append(texts, string(secret.Bytes()))
	}
	return texts
}
