package revocations

import (
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestDigest_CoversTheKeysOfTheFileAndTheStoreAlike(t *testing.T) {
	open := func(text string) *Set {
		file, err := policy.Parse("policy.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return New(file, &policy.Remembered{})
	}
	current, outdated := open(revoking("old, leaked")), open(revoking("old"))

	const want = "70be275e4784" // must not change between releases
	if got := current.Digest(); got != want {
		t.Errorf("with both keys in the file: got the digest %s, want %s", got, want)
	}
	if got := outdated.Digest(); got == want {
		t.Errorf("with one key in the file: got the digest %s, want another", got)
	}

	current.Load(nil)
	outdated.Load(current.Unsaved())
	if got := outdated.Digest(); got != want {
		t.Errorf("with the other key from the store: got the digest %s, want %s", got, want)
	}
}
