package redisstore

import (
	"context"
	"fmt"
	"strconv"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/internal/line"
)

// attempt is one run of a script, for one or more calls.
type attempt struct {
	*redis.Cmd
	kind
	calls    []*store.Call
	failure  error  // error of the last run, shared by all calls
	replaces string // the project's epoch, as the last run found it; see guard.lua

	// Set on the way to a node, and again after a redirect.
	watcher      *watcher      // of that node, if the attempt is guarded
	confirmation *confirmation // nil if it needs none
	epoch        int64         // in which the server decided
	sent         bool          // the server may have received it
}

// NoRetry tells go-redis not to repeat the command if its reply is lost. It still
// follows redirects to other nodes.
func (*attempt) NoRetry() bool { return true }

// prepare gives an attempt a new command.
func (s *Store) prepare(ctx context.Context, a *attempt) {
	script := s.script.Load()
	code, perCall := &script.count, 1 // arguments
	if a.locks {
		code = &script.code
		perCall = 8
	}
	const shared = 14
	args := append(make([]any, 0, shared+perCall*len(a.calls)), "evalsha", &code.hash)
	if a.lacksScript() {
		args[0], args[1] = "eval", code.source
	}
	if a.locks {
		args = s.decideArguments(args, a)
	} else {
		args = a.countArguments(args)
	}
	a.Cmd, a.sent = redis.NewCmd(ctx, args...), false
	a.SetFirstKeyPos(3) // for routing in a cluster
}

func (a *attempt) lacksScript() bool {
	return a.failure != nil && redis.HasErrorPrefix(a.failure, "NOSCRIPT")
}

// decideArguments appends the keys and arguments of decide.lua. Each pointer saves an allocation.
func (s *Store) decideArguments(args []any, a *attempt) []any {
	tag := hashTag(a.project)
	first, locks := &a.calls[0].Command, len(a.calls)
	if hasSeveralLocks(first) {
		locks = len(line.Keys(*first))
	}
	args = append(args, 5+locks, tag+":fence", tag+":leases", tag+":names", tag+quotaKeys[a.counter], s.epochKey(a, tag))
	for _, call := range a.calls {
		for _, key := range line.Keys(call.Command) {
			args = append(args, tag+":lease:"+key)
		}
	}
	args = append(args, &a.limit, &a.reserve, s.database, a.replaces, epochArgument{a})
	for _, call := range a.calls {
		c, owner := &call.Command, ""
		if c.Owner != uuid.Nil {
			owner = c.Owner.String()
		}
		args = append(args, c.Op.String(), owner, &c.Holder, c.TTL.Milliseconds(), &c.MaxLeases, option(c), turnArgument(c))
	}
	if first.Job.Marked {
		args = append(args, first.Job.Period.Milliseconds(), first.Job.Ago.Milliseconds())
	}
	return args
}

// epochKey returns the key that guard.lua reads.
func (s *Store) epochKey(a *attempt, tag string) string {
	switch {
	case !a.guarded:
		return tag + ":fence" // unused; a key that doesn't exist would make the command fail while its slot moves
	case s.hasSlots.Load():
		return tag + ":epoch"
	}
	return onlyPrimaryKey
}

// option returns what only some commands need; decide.lua describes it.
func option(c *lockcore.Command) string {
	switch {
	case c.Op == lockcore.Acquire && c.Waiting == lockcore.First:
		return "first"
	case c.Op == lockcore.Acquire && c.Waiting == lockcore.Queued:
		return "queued"
	case c.Op == lockcore.Release:
		return c.Waiter
	case c.Op == lockcore.ForceRelease && c.FencingToken != 0:
		return strconv.FormatInt(c.FencingToken, 10)
	case c.Op == lockcore.List:
		return strconv.Itoa(c.Limit) + " " + c.After
	}
	return ""
}

// turnArgument returns what a command asks of the line; turns.lua describes it.
func turnArgument(c *lockcore.Command) string {
	switch p := &c.Poll; {
	case p.Gateway != 0:
		return fmt.Sprintf("%s %d %d %d %d %d %d %d",
			c.Waiter, c.Slots, p.Gateway, p.Ticket, p.Left.Milliseconds(), p.Others, digit(p.Oldest), digit(p.Long))
	case c.Slots > 0:
		return c.Waiter + " " + strconv.Itoa(c.Slots)
	case c.CountWaiters && (c.Op == lockcore.Read || c.Op == lockcore.List):
		return "count"
	}
	return ""
}

func digit(b bool) int {
	if b {
		return 1
	}
	return 0
}

// epochArgument is the gateway's epoch. go-redis encodes arguments when it writes a command to a connection.
// So encoding this one shows that the command may have been sent, and by then the watcher knows
// whether that connection is new.
type epochArgument struct{ *attempt }

func (a epochArgument) MarshalBinary() ([]byte, error) {
	a.sent = true
	a.SetErr(nil) // from a redirect: go-redis would keep it if the next reply is lost
	if !a.guarded {
		return nil, nil
	}
	e := a.watcher.trustedEpoch()
	a.epoch = e.id
	return e.argument, nil
}
