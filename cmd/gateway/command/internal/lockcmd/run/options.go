package run

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/lockcore"
)

// NoWaitGiven is the value of Options.Wait when --wait is omitted. In that case, a job with --every waits for up to a
// third of its interval, and any other command waits indefinitely.
const NoWaitGiven time.Duration = math.MaxInt64

// Options specifies what to run and under which lock. See the "gateway run" flags for details.
type Options struct {
	Supervisor int // process id of gateway run
	Name       string
	Arguments  []string // gateway run's own arguments, which precede the command; used in messages
	Command    []string
	Environ    map[string]string // the command's environment

	TTL, Wait, Once, Timeout, Grace time.Duration
	Every, Overdue                  time.Duration
	Quiet                           bool
	BusyExit                        int
	Slots                           int // number of slots; 0 for an ordinary lock
	Holder                          string
}

// DefaultTTL returns the TTL to use when --ttl is omitted.
//
// A frequent scheduled job gets a shorter TTL, as it does in the client packages. If its worker dies, the lease then
// expires while another worker is still waiting to take over. A scheduled job's default is never less than three grace
// periods.
func (o Options) DefaultTTL() time.Duration {
	const usual = 30 * time.Second
	if o.Every == 0 {
		return usual
	}
	forStandby := min(max(o.Every/3-5*time.Second, 10*time.Second), usual)
	return max(forStandby, 3*o.Grace)
}

// DefaultGrace returns the grace period to use when --grace is omitted. The command is told to stop one grace period
// before its lease expires, so the default is short enough to leave time for retrying a failed renewal.
func (o Options) DefaultGrace() time.Duration { return min(10*time.Second, o.TTL/6) }

// survivableOutage returns how long the command keeps running in an outage that begins just as a renewal is due.
func (o Options) survivableOutage() time.Duration {
	const margin = time.Second // the client treats a lease as expired this much earlier than the gateway does

	latestRenewal := min(o.TTL/3, time.Minute) * 11 / 10 // the client adds up to 10% of jitter
	return (o.TTL - latestRenewal - margin - o.Grace).Truncate(100 * time.Millisecond)
}

// CorrectOverdue adjusts an --overdue value that is shorter than --every and returns a warning if it did so.
//
// The --overdue time is measured from the last success, so such a value would make the job overdue before every
// scheduled run. The user must have meant the time since a missed run, so the --every interval is added to it.
func (o *Options) CorrectOverdue() (warning string) {
	if o.Overdue == 0 || o.Overdue >= o.Every {
		return ""
	}
	given := o.Overdue
	o.Overdue += o.Every
	return fmt.Sprintf("--overdue counts from the last success, so %s is too short for --every %s: using --overdue %s instead; update the flag to match",
		humanize.Duration(given), humanize.Duration(o.Every), humanize.Duration(o.Overdue))
}

func isTTL(d time.Duration) bool { return d >= lockcore.MinTTL && d <= lockcore.MaxTTL }

// CheckTTL returns an error if the value of --ttl is invalid.
func CheckTTL(ttl time.Duration) error {
	if !isTTL(ttl) {
		return errors.New("--ttl: must be 5s to 2160h (90 days)")
	}
	return nil
}

// Check returns an error for the first invalid option.
func (o Options) Check() error {
	switch invalidTTL := CheckTTL(o.TTL); {
	case len(o.Command) == 0:
		return fmt.Errorf("the command is missing: add it after --, as in: gateway run %s -- ./report.sh", o.Name)
	case invalidTTL != nil:
		return invalidTTL
	case o.Grace < 0 || o.Grace > o.TTL/3:
		return errors.New("--grace: must be at most a third of the TTL; lower it or raise --ttl")
	case o.Timeout < 0:
		return errors.New("--timeout: must be a positive duration, or 0 for no limit")
	case o.Wait < 0:
		return errors.New("--wait: must be 0 or more")
	case o.BusyExit < 0 || o.BusyExit > 255:
		return errors.New("--busy-exit: must be 0 to 255")
	case o.Slots != 0 && o.isJob():
		return errors.New("--slots: can't be used with --every or --once, since each holder would run the job")
	}
	return o.checkJob()
}

// CheckSlots returns an error if the value of --slots is invalid, or if the lock's name is too long to have slots.
func CheckSlots(name string, count int) error {
	if count < 1 || count > slots.Max {
		return fmt.Errorf("--slots: must be 1 to %d", slots.Max)
	}
	if maxName := protocol.MaxKey - len(slots.Key("", count)); len(name) > maxName {
		return fmt.Errorf("--slots: the lock name must be at most %d characters", maxName)
	}
	return nil
}

// checkJob returns an error if --once, --every or --overdue is invalid or conflicts with another option.
func (o Options) checkJob() error {
	name := "--once"
	if o.Every != 0 {
		name = "--every"
	}

	switch {
	case !o.isJob() && o.Overdue != 0:
		return errors.New("--overdue: requires --every or --once")
	case !o.isJob():
		return nil
	case o.Once != 0 && o.Every != 0:
		return errors.New("--every: can't be used with --once; choose one")
	case o.Once != 0 && !isTTL(o.Once):
		return errors.New("--once: must be 5s to 2160h (90 days)")
	case o.Every != 0 && !isTTL(o.Every/2):
		return errors.New("--every: must be 10s to 180d")
	case o.Every != 0 && o.Wait != NoWaitGiven && o.Wait >= o.Every/2:
		return fmt.Errorf("--wait: must be less than %v, which is half of --every; otherwise a late run would count as the next scheduled run", o.Every/2)
	case o.Overdue < 0 || o.Overdue > mark.MaxOverdue:
		return errors.New("--overdue: must be 1s to 400d")
	case len(o.Name+mark.Suffix) > protocol.MaxKey:
		return fmt.Errorf("%s: the lock name must be at most %d characters", name, protocol.MaxKey-len(mark.Suffix))
	}
	return nil
}

// isJob reports whether the command is a job, meaning that other machines skip it once it has succeeded.
func (o Options) isJob() bool { return o.Once != 0 || o.Every != 0 }

// isWatched reports whether this run asks the gateway to monitor the job for failed and overdue runs.
func (o Options) isWatched() bool { return o.Every != 0 || o.Overdue != 0 }

// holderName returns the lock holder name that other clients see while the command runs.
func (o Options) holderName() string {
	if o.Holder != "" {
		return o.Holder
	}
	host, _ := os.Hostname()
	return fmt.Sprintf("%s pid %d %s", host, o.Supervisor, filepath.Base(o.Command[0]))
}
