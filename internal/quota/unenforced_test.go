package quota

import (
	"log/slog"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
)

func TestUnenforcedLimits_WarnPerProjectUpToDailyCap(t *testing.T) {
	var unenforced unenforcedLimits
	for day := range 2 {
		var log testkit.Log
		for project := range maxUnenforcedLimits + 5 {
			id := uuid.UUID{byte(project), byte(project >> 8)}
			unenforced.note(slog.New(slog.NewTextHandler(&log, nil)), id, &limit{Limit: callerDay}, locktest.T.AddDate(0, 0, day))
		}

		if named, last := log.Count("project_id="), log.Count("further warnings"); named != maxUnenforcedLimits || last != 1 {
			t.Errorf("day %d: %d warnings and %d notes about the rest, want %d and 1", day, named, last, maxUnenforcedLimits)
		}
	}
}
