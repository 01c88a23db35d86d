package issuedkey

import (
	"regexp"
	"testing"
)

func TestNew_IsWellFormedUntilAnyCharacterChanges(t *testing.T) {
	key := New(ServicePrefix)
	if !regexp.MustCompile(`^sk-lockgw_[0-9A-Za-z]{38}$`).MatchString(key) || !IsWellFormed([]byte(key)) || key == New(ServicePrefix) {
		t.Fatalf("the new key %s isn't a whole, random key of the documented shape", key)
	}

	for i := range key {
		typo := []byte(key)
		typo[i] ^= 1
		if IsWellFormed(typo) || IsWellFormed([]byte(key[:i])) {
			t.Errorf("the key is still whole when it's changed or cut off at byte %d", i)
		}
	}
	if IsWellFormed([]byte(AnonPrefix + key[len(ServicePrefix):])) {
		t.Error("the key is still whole with the other prefix")
	}
}

// Keys are in customers' hands, and their ids in policy files, so neither formula may change.
func TestFormat_IsFixed(t *testing.T) {
	key := []byte("sk-lockgw_Example0Example0Example0Example01BkCAN")
	if id := HashOf(key).ID(); !IsWellFormed(key) || id != "key_783fe0f3938a0a6c" {
		t.Errorf("a key of the released format is well formed: %v, and has the id %s", IsWellFormed(key), id)
	}
}
