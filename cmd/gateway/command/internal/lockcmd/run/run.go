// Package run implements "gateway run", which runs a command while holding a lock.
package run

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/subprocess"
)

// lockedRun runs a command while holding a lock.
type lockedRun struct {
	Options
	client *locks.Client
	holder holder

	writing sync.Mutex // guards stderr, since refused renewals and failovers are reported from other goroutines
	stderr  io.Writer
}

// signalDelay is how long to wait for a late signal before recording a success. When systemd stops a service, it
// signals all of its processes. The interrupted command may exit with 0 before this process gets the signal, which
// would look like a success.
const signalDelay = 100 * time.Millisecond

// Hold acquires the lock, runs the command, releases the lock and returns the exit code. It takes over signal handling
// and child reaping for the whole process.
func Hold(ctx context.Context, client *locks.Client, o Options, stderr io.Writer) int {
	var unusable exitError                         // exit code if the command of a watched job can't be started; otherwise 0
	if text, code := o.checkCommand(); code != 0 { // check before waiting for the lock, to fail early
		fmt.Fprintf(stderr, "gateway run: %s\n", text)
		if !o.isWatched() {
			return code
		}
		unusable = exitError(code)
	} else if warning := o.commandWarning(); warning != "" {
		fmt.Fprintf(stderr, "gateway run: warning: %s\n", warning)
	}

	r := &lockedRun{Options: o, client: client, stderr: stderr}
	r.holder, ctx = subprocess.Attach(ctx, o.Supervisor)
	if unusable != 0 {
		return r.recordFailedRun(ctx, unusable)
	}
	return r.run(ctx)
}

// recordFailedRun handles a job whose command can't be started. It still requests the lock, so that the gateway
// monitors the job. If the job is due, the gateway also records a failed run.
func (r *lockedRun) recordFailedRun(ctx context.Context, failure exitError) int {
	_, err := r.withLock(ctx, func(context.Context, *locks.Lease) error { return failure })

	_, isHeld := errors.AsType[*locks.HeldError](err)
	switch {
	case ctx.Err() != nil:
		return r.fail(ctx, err)
	case err != nil && !isHeld && !errors.Is(err, failure):
		r.sayError(err)
	}
	return failure.ExitCode()
}

// run runs the command under the lock, unless another machine has done the job. It returns the exit code of "gateway run".
func (r *lockedRun) run(ctx context.Context) int {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	called := time.Now()
	c := &command{lockedRun: r}
	done, err := r.withLock(ctx, func(_ context.Context, lease *locks.Lease) error {
		c.lease = lease
		err := c.execute(ctx)
		if r.holder.WasInterrupted() {
			cancel() // keep the job from counting as done, and shorten the wait for the release
		}
		if failure := c.failure(); failure != nil {
			return failure
		}
		if r.isJob() && ctx.Err() == nil {
			time.Sleep(signalDelay) // wait for a late signal, which would mean that the job isn't done
		}
		return err
	})

	if done.Unwatched {
		r.say("this job isn't watched because its project has too many jobs: remove retired ones with gateway jobs forget")
	}
	switch {
	case !c.started.IsZero(): // the command ran
		return c.report(ctx, err)
	case err != nil:
		return r.fail(ctx, err)
	}
	r.saySkipped(done, time.Since(called))
	return 0
}

// withLock calls work while holding the lock. It uses the client's Every, Once or WithLock method, depending on the options.
func (r *lockedRun) withLock(ctx context.Context, work func(context.Context, *locks.Lease) error) (locks.Run, error) {
	r.client.OnFailover = r.noteFailover

	options := []locks.Option{locks.TTL(r.TTL), locks.Grace(r.Grace), locks.Holder(r.holderName()), locks.OnRefusal(r.sayRefusal)}
	if r.Wait != NoWaitGiven {
		options = append(options, locks.Wait(r.Wait))
	}
	if !r.Quiet {
		options = append(options, locks.OnWait(r.waiting))
	}
	if r.Slots > 0 {
		options = append(options, locks.Slots(r.Slots))
	}
	if r.Overdue > 0 {
		options = append(options, locks.Overdue(r.Overdue))
	}
	if r.Timeout > 0 {
		options = append(options, locks.WorkTimeout(r.Timeout+r.TTL)) // stops renewing if the command can't be killed
	}

	if r.Every > 0 {
		return r.client.Every(ctx, r.Name, r.Every, work, options...)
	}
	if r.Once > 0 {
		return r.client.Once(ctx, r.Name, r.Once, work, options...)
	}
	return locks.Run{}, r.client.WithLock(ctx, r.Name, work, options...)
}

// fail prints why the command didn't run and returns the exit code.
func (r *lockedRun) fail(ctx context.Context, err error) int {
	if interrupted, ok := errors.AsType[subprocess.Interrupted](context.Cause(ctx)); ok || ctx.Err() != nil {
		return interrupted.ExitCode()
	}
	if held, ok := errors.AsType[*locks.HeldError](err); ok && !errors.Is(err, locks.ErrNested) {
		r.note("%s, skipped", heldBy(held))
		return r.BusyExit
	}
	if e, ok := errors.AsType[startError](err); ok {
		r.say("%s", e.text)
		return e.code
	}

	r.sayError(err)
	if errors.Is(err, locks.ErrLost) {
		return exitLost
	}
	return ExitFailed
}
