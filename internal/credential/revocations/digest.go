package revocations

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Digest returns a short hash of all the keys that the gateway refuses, whether or not its own file lists them.
func (s *Set) Digest() string {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.digest == "" {
		refused := maps.Clone(s.known)
		maps.Copy(refused, s.listed) // known lacks some of them once it's full

		var names []string
		for key := range refused {
			names = append(names, nameOf(key))
		}
		slices.Sort(names)

		// Gateways running different releases compare their digests, so this format must not change.
		s.digest = fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(names, "\n"))))
	}
	return s.digest
}
