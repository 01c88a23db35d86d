package assembly

import (
	"log/slog"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestIgnoredScopes_WarnWhileSuchKeysAreUsed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var scopes ignoredScopes
		log := &testkit.Log{}
		use := func(id string, isIgnored bool) {
			scopes.note(slog.New(slog.NewTextHandler(log, nil)), &auth.Principal{KeyID: id, ScopeIgnored: isIgnored}, time.Now())
		}
		expect := func(after string, warnings, lines int) {
			t.Helper()
			if got := scopes.warnings(); len(got) != warnings || log.Count("key_id=") != lines {
				t.Errorf("after %s, status has %q, want %d warnings, and %d lines in this log:\n%s", after, got, warnings, lines, log)
			}
		}

		use("a", true)
		use("a", true)
		expect("two uses of one key", 1, 1)

		for id := range 2 * maxLoggedScopes {
			use(strconv.Itoa(id), true)
		}
		expect("many keys", 1, maxLoggedScopes)

		time.Sleep(ignoredScopeWarningTTL)
		use("a", false)
		expect("the keys were replaced", 0, maxLoggedScopes)

		time.Sleep(time.Hour)
		use("a", true)
		expect("another use, an hour later", 1, maxLoggedScopes+1)
	})
}
