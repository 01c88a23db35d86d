package run

import (
	"errors"
	"fmt"
	"strings"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/internal/clientenv"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/text/humanize"
)

func (r *lockedRun) say(format string, args ...any) {
	r.writing.Lock()
	defer r.writing.Unlock()
	fmt.Fprintf(r.stderr, "%s: %s\n", mask.Name(r.Name), fmt.Sprintf(format, args...))
}

func (r *lockedRun) sayError(err error) {
	r.say("%s", strings.TrimPrefix(err.Error(), r.Name+": "))
}

// note prints an informational message, such as one about waiting or skipping a run. The --quiet flag suppresses it.
func (r *lockedRun) note(format string, args ...any) {
	if !r.Quiet {
		r.say(format, args...)
	}
}

// saySkipped explains that this run was skipped because of another run. The "waited" argument is how long this process
// waited before learning of the other run.
func (r *lockedRun) saySkipped(other locks.Run, waited time.Duration) {
	started := humanize.Clock(other.StartedAt)

	// Compute a lower bound on the other run's head start: its duration minus the time this process waited. Using
	// durations avoids comparing clocks across machines.
	lead := other.EndedAt.Sub(other.StartedAt) - waited
	isEarlierRun := !other.EndedAt.IsZero() && lead >= r.Every/2

	// An off-schedule run can cause a scheduled run to be missed, so report it even with --quiet.
	switch {
	case other.OffSchedule && isEarlierRun:
		r.say("nothing to do: this scheduled run is skipped because an earlier one was still going. %s started it at %s, "+
			"and it succeeded at %s. Make the job faster or run it less often", other.By, started, humanize.Clock(other.EndedAt))
	case other.OffSchedule:
		r.say("nothing to do: this scheduled run is skipped because %s started the job at %s, well before this machine. "+
			"Either this machine is late or that run was early: check the timers and clocks. "+
			"To rerun a job manually without skipping its next scheduled run, use --once 5s instead of --every", other.By, started)
	case other.EndedAt.IsZero() && r.Every > 0:
		r.note("%s has been running this job since %s, nothing to do", other.By, started)
	default:
		r.note("done by %s at %s, nothing to do", other.By, humanize.Clock(other.EndedAt))
	}
}

// sayRefusal warns that the gateway is refusing renewals. The warning is printed even with --quiet. The "left" argument
// is the time remaining on the lease.
func (r *lockedRun) sayRefusal(reason error, left time.Duration) {
	untilStop := max(0, left-r.Grace).Truncate(time.Second)
	r.say("a renewal was refused, so the command will be stopped in %v unless the cause is fixed: %v", untilStop, reason)
}

func (r *lockedRun) noteFailover(host string, reason error) {
	r.note("%s", clientenv.Failover(host, reason))
}

// withOutageAdvice returns reason, followed by advice on how to survive longer outages.
func (r *lockedRun) withOutageAdvice(reason string) string {
	return fmt.Sprintf("%s. A TTL of %v survives an outage of about %v: raise --ttl to survive longer ones",
		strings.TrimSuffix(reason, "."), r.TTL, r.survivableOutage())
}

// withRequestID appends err's request ID, if any, so that the user can look it up with "gateway audit".
func withRequestID(reason string, err error) string {
	if response, ok := errors.AsType[*locks.Error](err); ok && response.RequestID != "" {
		return reason + " (request " + response.RequestID + ")"
	}
	return reason
}

func (r *lockedRun) waiting(reason error) { r.note("%s", WhyWaiting(reason)) }

// WhyWaiting explains why the lock isn't available yet. reason is the error passed to the [locks.OnWait] callback.
func WhyWaiting(reason error) string {
	if held, ok := errors.AsType[*locks.HeldError](reason); ok {
		return heldBy(held) + ", waiting"
	}
	return reason.Error() + "; trying again"
}

// heldBy describes the lock's holder and this worker's position in the queue.
func heldBy(held *locks.HeldError) string { return held.Describe(humanize.Clock) }
