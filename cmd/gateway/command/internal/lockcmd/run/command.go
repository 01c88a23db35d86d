package run

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/subprocess"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore"
)

// holder starts and stops the command. Outside of tests, it's a subprocess.Holder.
type holder interface {
	Start(ctx context.Context, args, environ []string) (exited <-chan int, err error)
	Terminate()
	Kill()
	IsRunning() bool
	Leftover() string
	FatalSignal() string
	WasInterrupted() bool
}

// command is a command that runs under a lease.
type command struct {
	*lockedRun
	lease    *locks.Lease
	started  time.Time
	lastLeft time.Duration // time remaining on the lease at the previous check

	exited  bool      // the command has exited, though processes that it started may still run
	code    int       // the command's own exit code
	stopped int       // exitLost or exitTimeout once the command has been told to stop; otherwise 0
	freed   bool      // an operator force-released the lock
	killAt  time.Time // end of the grace period

	messages sync.WaitGroup // messages still being written
}

// messageTimeout limits how long writing a message can hold up supervision of the command.
const messageTimeout = 100 * time.Millisecond

// withoutBlocking calls write but waits at most messageTimeout for it. The command must be stopped on time even if
// stderr blocks, for example on a full pipe.
func (c *command) withoutBlocking(write func()) {
	c.messages.Add(1)
	wait.For(messageTimeout, func() {
		defer c.messages.Done()
		write()
	})
}

// execute starts the command and waits for it and its descendants to exit.
func (c *command) execute(ctx context.Context) error {
	exited, err := c.holder.Start(ctx, c.Command, c.environment())
	if err != nil {
		text, code := explain(err, c.Command[0])
		return startError{text, code}
	}

	c.started = time.Now()
	c.lastLeft = c.lease.Remaining()
	defer c.messages.Wait()

	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	var late <-chan time.Time // fires a second after the command has exited
	for !c.exited || c.holder.IsRunning() {
		select {
		case c.code = <-exited:
			c.exited = true
			c.sayFatalSignal(ctx)
			late = time.After(time.Second)
		case <-late:
			c.withoutBlocking(func() {
				c.note("the command exited but left %s running: waiting for it to exit", c.helper())
			})
		case <-ticker.C:
			c.stopIfNeeded(ctx)
		}
	}
	return nil
}

// sayFatalSignal prints the signal that killed the command, even with --quiet. Otherwise the failure could go unnoticed
// under cron, which mails a job's output but not its exit code.
func (c *command) sayFatalSignal(ctx context.Context) {
	stoppedByUs := c.stopped != 0 || ctx.Err() != nil
	if death := c.holder.FatalSignal(); death != "" && !stoppedByUs {
		c.withoutBlocking(func() { c.say("the command was killed by %s", death) })
	}
}

// failure returns the reason why a started command doesn't count as done, or nil if it succeeded.
func (c *command) failure() error {
	switch {
	case c.stopped == exitTimeout:
		return locks.ErrWorkTimeout
	case c.stopped == exitLost:
		return locks.ErrLost
	case c.code != 0:
		return exitError(c.code)
	}
	return nil
}

// environment returns the command's environment, with the variables that describe its lease.
func (c *command) environment() (environ []string) {
	for name, value := range c.Environ {
		environ = append(environ, name+"="+value)
	}

	token := strconv.FormatInt(c.lease.FencingToken, 10)
	// Lock clients inside the command read LOCKS_HELD to avoid waiting for a lock that "gateway run" already holds.
	held := strings.TrimSpace(c.Environ["LOCKS_HELD"] + " " + c.lease.Key() + "=" + token)

	// Remove an inherited LOCK_SLOT: an enclosing "gateway run" may have set it for another lock.
	environ = slices.DeleteFunc(environ, func(variable string) bool { return strings.HasPrefix(variable, "LOCK_SLOT=") })
	if c.lease.Slot > 0 {
		environ = append(environ, "LOCK_SLOT="+strconv.Itoa(c.lease.Slot))
	}
	return append(environ, "LOCK_KEY="+c.lease.Key(), "LOCK_FENCING_TOKEN="+token, "LOCKS_HELD="+held)
}

// stopIfNeeded stops the command if the lease is about to expire, the timeout has passed, or the "gateway run" process
// was killed. It's called periodically while the command runs.
func (c *command) stopIfNeeded(ctx context.Context) {
	left := c.lease.Remaining()

	switch {
	case ctx.Err() != nil: // gateway run was killed
		c.holder.Kill()
	case c.stopped != 0:
		// The command was already asked to stop. Kill it when the grace period ends or the lease expires, whichever
		// comes first. The exception is a force release: it ends the lease without warning, so the command still gets
		// its full grace period.
		if time.Now().After(c.killAt) || (left == 0 && !c.freed) {
			c.holder.Kill()
		}
	case left <= c.Grace:
		e, refused := errors.AsType[*locks.Error](context.Cause(c.lease.Context()))
		c.freed = refused && e.Code == "lock_ownership_lost"
		c.stop(exitLost, "lock lost, stopping the command: "+c.whyLost(left))
	case c.Timeout > 0 && time.Since(c.started) >= c.Timeout:
		c.stop(exitTimeout, c.whyTimedOut())
	}

	c.lastLeft = left
}

func (c *command) whyTimedOut() string {
	if !c.exited {
		return fmt.Sprintf("timed out after %v, stopping the command", c.Timeout)
	}
	return fmt.Sprintf("timed out after %v: the command exited with %d but left %s running. Stopping it now. "+
		"Have the command stop its helpers, or start them with %s if they should keep running", c.Timeout, c.code, c.helper(), subprocess.DaemonAdvice)
}

// helper describes a process that outlived the command.
func (c *command) helper() string {
	if name := c.holder.Leftover(); name != "" {
		return "a helper process (" + name + ")"
	}
	return "a helper process"
}

// stop prints the reason, asks the command to exit, and starts the grace period. "gateway run" will exit with the given code.
func (c *command) stop(code int, why string) {
	c.withoutBlocking(func() { c.say("%s", why) })
	c.stopped = code
	c.killAt = time.Now().Add(c.Grace)
	c.holder.Terminate()
}

// acquireAllowance is the assumed maximum age of a lease when its command starts. The client measures a lease's age
// from the first attempt that might have acquired it. The age can therefore include time spent waiting for the lock or
// retrying during an outage.
const acquireAllowance = time.Hour

// whyLost explains why the lease is ending. left is the time remaining on the lease.
func (c *command) whyLost(left time.Duration) string {
	err := c.lease.RenewalError()
	response, hasResponse := errors.AsType[*locks.Error](err)
	isRefusal := hasResponse && response.Status < http.StatusInternalServerError

	const jump = "this machine was asleep, or its clock was changed"
	drop := c.lastLeft - left                     // normally a tenth of a second, the time between two checks
	overdue := c.TTL*2/3 - c.lastLeft             // roughly how late the renewal already was
	hasJumped := drop > max(time.Second, overdue) // blame the clock only if the jump took more time off the lease than the outage did

	switch {
	case c.freed:
		return withRequestID("an operator freed it, or the gateway lost its data", context.Cause(c.lease.Context()))
	case isRefusal:
		return "it couldn't be renewed: " + err.Error()
	case err != nil && hasJumped:
		return jump + ", and it couldn't renew the lease: " + err.Error()
	case err != nil:
		return c.withOutageAdvice("it couldn't be renewed: " + err.Error())
	case time.Since(c.started)+left > lockcore.MaxLifetime-acquireAllowance:
		return "a lease lasts at most 90 days; start gateway run again to get a new one"
	case left > 0 && !hasJumped:
		return c.withOutageAdvice("the gateway isn't responding")
	}
	return jump
}

// report prints any error that occurred after the command started and returns the exit code. err is the result of withLock.
func (c *command) report(ctx context.Context, err error) int {
	switch {
	case c.stopped != 0:
		return c.stopped
	case errors.Is(err, locks.ErrLost):
		c.sayError(err)
		return exitLost
	case errors.Is(err, locks.ErrNotRecorded):
		c.sayError(err)
	case errors.Is(err, context.Canceled):
		c.say("the command was interrupted, so the job doesn't count as done")
		c.code = exitInterrupted // the command exited with 0, which would tell a scheduler not to retry it
	}

	if err := c.lease.Release(ctx); err != nil { // withLock has already tried to release; this call returns that result
		c.say("the lock couldn't be released, so it stays held for up to %v: %v", c.TTL, errors.Unwrap(err))
	}
	return c.code
}
