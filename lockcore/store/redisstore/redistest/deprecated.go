package redistest

import (
	"context"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// MasterName is the name under which the sentinels monitor the primary.
//
// Deprecated: [Sentinels.URL] already includes it.
const MasterName = masterName

// Slots is the number of slots in a cluster.
//
// Deprecated: It's always 16384.
const Slots = slots

// Until polls until reached returns nil, and fails the test after a minute.
//
// Deprecated: Poll in your own test.
func Until(t testing.TB, what string, reached func(context.Context) error) {
	t.Helper()
	testkit.Eventually(t, what, func() bool { return reached(context.Background()) == nil })
}
