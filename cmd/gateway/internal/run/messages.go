package run

import (
	"errors"
	"fmt"
	"strings"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/internal/timetext"
)

func (r *lockedRun) say(format string, args ...any) {
	fmt.Fprintf(r.stderr, "%s: %s\n", r.Name, fmt.Sprintf(format, args...))
}

func (r *lockedRun) sayError(err error) {
	r.say("%s", strings.TrimPrefix(err.Error(), r.Name+": "))
}

// note prints a message about waiting or skipping. That isn't a failure, so --quiet hides it.
func (r *lockedRun) note(format string, args ...any) {
	if !r.Quiet {
		r.say(format, args...)
	}
}

// saySkipped explains that this run is skipped, and names the other run that makes it unnecessary.
func (r *lockedRun) saySkipped(other locks.Run) {
	started := timetext.Clock(other.StartedAt)
	switch {
	case other.OffSchedule: // a scheduled run is lost, so print this even with --quiet
		r.say("nothing to do: this turn is skipped, because %s started the job early, at %s. "+
			"To repeat a job by hand without skipping its next turn, use --once 5s instead of --every", other.By, started)
	case other.EndedAt.IsZero() && r.Every > 0:
		r.note("%s has been running this turn since %s, nothing to do", other.By, started)
	default:
		r.note("done by %s at %s, nothing to do", other.By, timetext.Clock(other.EndedAt))
	}
}

func (r *lockedRun) waiting(reason error) { r.note("%s", WhyWaiting(reason)) }

// WhyWaiting says why the lock isn't available yet, given the reason of [locks.OnWait].
func WhyWaiting(reason error) string {
	if held, ok := errors.AsType[*locks.HeldError](reason); ok {
		return heldBy(held) + ", waiting"
	}
	return reason.Error() + "; trying again"
}

// heldBy says who holds the lock, and where this worker stands in the line.
func heldBy(held *locks.HeldError) string { return held.Describe(timetext.Clock) }
