package requesttest

import (
	"bytes"
	"testing"
	"time"

	"github.com/project-locks/gateway/auth"
)

// Secret signs the tests' keys.
var Secret = bytes.Repeat([]byte("s"), 32)

// LockTokenText is a valid lock token.
const LockTokenText = "6ba7b810-9dad-41d1-80b4-00c04fd430c8"

// Mint returns a key that was issued just now. A service-role key has all permissions by default.
func Mint(t *testing.T, secret []byte, grant auth.Grant) string {
	t.Helper()
	grant.IssuedAt = time.Now()
	if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
		grant.Permissions = []string{"*"}
	}
	key, err := auth.Mint(secret, grant)
	if err != nil {
		t.Fatal(err)
	}
	return key
}
