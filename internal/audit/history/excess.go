package history

import (
	"maps"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

const (
	// failuresPerMinute is how many of a project's errors and refusals count as ordinary events, per minute and gateway.
	failuresPerMinute = 300
	// maxCountedProjects bounds a FailureCounter. A project that floods the history is among the first in each minute.
	maxCountedProjects = 10_000
)

// FailureCounter counts each project's errors and refusals per minute. Those beyond failuresPerMinute are excess. They
// are removed before other failures, so that one project's flood can't evict everyone else's. Steady failures below
// that rate still can. Requests without a project count as one project.
//
// The zero value is ready to use. It isn't safe for concurrent use.
type FailureCounter struct {
	minute    time.Time
	byProject map[string]int
}

// Count counts an event if it's a failure, and reports whether it's excess.
func (c *FailureCounter) Count(e *audit.Entry) (isExcess bool) {
	if !isFailure(e) {
		return false
	}

	// Use the event's time, because a backlog of many minutes is written all at once. Events are only roughly in order,
	// so one from the previous minute counts toward the current one. An even older one means that the clock was set back.
	minute := e.End().Truncate(time.Minute)
	if c.byProject == nil || minute.After(c.minute) || c.minute.Sub(minute) > time.Minute {
		*c = FailureCounter{minute: minute, byProject: map[string]int{}}
	}

	if c.byProject[e.ProjectID] > 0 || len(c.byProject) < maxCountedProjects {
		c.byProject[e.ProjectID]++
	}
	return c.byProject[e.ProjectID] > failuresPerMinute
}

func (c *FailureCounter) clone() FailureCounter {
	return FailureCounter{minute: c.minute, byProject: maps.Clone(c.byProject)}
}

// isFailure reports whether e records one request that failed or was refused, or a stream that the gateway cut off.
func isFailure(e *audit.Entry) bool {
	if class := e.Class(); class != audit.Forwarded && class != audit.Unchanged {
		return false
	}
	return e.Summary == "" && (!e.OK() || eventcode.IsByGateway(e.EndedBy))
}
