package issuedkey

import (
	"regexp"
	"testing"
)

func TestNew_IsWellFormedUntilAnyCharacterChanges(t *testing.T) {
	key := New(ServicePrefix)
	if !regexp.MustCompile(`^sk-lockgw_[0-9A-Za-z]{38}$`).MatchString(key) || !IsWellFormed([]byte(key)) || key == New(ServicePrefix) {
		t.Fatalf("the new key %s isn't a well-formed random key in the documented format", key)
	}

	for i := range key {
		typo := []byte(key)
		typo[i] ^= 1
		if IsWellFormed(typo) || IsWellFormed([]byte(key[:i])) {
			t.Errorf("the key is still well formed after being changed or truncated at byte %d", i)
		}
	}
	if IsWellFormed([]byte(AnonPrefix + key[len(ServicePrefix):])) {
		t.Error("the key is still well formed with the anon prefix")
	}
}

// Customers hold keys and policy files contain key IDs, so neither the key format nor the ID derivation may change.
func TestFormat_IsStable(t *testing.T) {
	key := []byte("sk-lockgw_Example0Example0Example0Example01BkCAN")
	if id := HashOf(key).ID(); !IsWellFormed(key) || id != "key_783fe0f3938a0a6c" {
		t.Errorf("key in the released format: got well formed %v and ID %s, want true and key_783fe0f3938a0a6c", IsWellFormed(key), id)
	}
}
