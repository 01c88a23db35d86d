package redisstore

import (
	_ "embed"
	"time"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var (
	//go:embed lua/callers.lua
	callersScript string
	//go:embed lua/count.lua
	countScript string
	//go:embed lua/count_plain.lua
	plainCountScript string
)

// counting is the part of a charge that only count.lua reads.
type counting struct {
	callerLimit, dayLimit int64
	ahead, unused         int64
	countedInMicros       int64
}

func countingOf(c *ratelimit.Charge) counting {
	return counting{
		callerLimit: c.CallerLimit, dayLimit: c.CallerDayLimit,
		ahead: c.Ahead, unused: c.Unused, countedInMicros: c.CountedIn.UnixMicro(),
	}
}

// isPlain reports whether count_plain.lua can do the counting.
func (c *counting) isPlain() bool {
	limitsCaller := c.callerLimit != ratelimit.Unlimited || c.dayLimit != ratelimit.Unlimited
	hasBlock := c.ahead != 0 || c.unused != 0
	return !limitsCaller && !hasBlock
}

// countArguments appends the keys and arguments of count.lua. It names only the keys that the script needs: one that
// doesn't exist would make the command fail while its slot moves.
func (a *attempt) countArguments(args []any) []any {
	tag := hashTag(a.project)
	keys := []any{tag + quotaKeys[a.counter]}
	if a.callerLimit != ratelimit.Unlimited {
		keys = append(keys, tag+":callers")
	}
	if a.dayLimit != ratelimit.Unlimited {
		keys = append(keys, tag+":day")
	}

	// The top of count.lua describes the order. The script ignores the epochArgument, which only notes that the command
	// was sent.
	args = append(args, len(keys))
	args = append(args, keys...)
	args = append(args, &a.limit, &a.callerLimit, &a.dayLimit, &a.ahead, &a.unused, &a.countedInMicros, len(a.calls), epochArgument{a})
	if countsCallers := len(keys) > 1; countsCallers {
		for _, call := range a.calls {
			args = append(args, call.Charge.Caller[:])
		}
	}
	return args
}

// parseCount reads a reply of count.lua: the time in seconds and microseconds, 1 if the request is admitted, the counts
// of the project, of the caller and of the caller's day, and the number of requests that were counted ahead.
func (a *attempt) parseCount(reply string, limit int64) (store.Decision, error) {
	r := reader{rest: reply}
	now := time.Unix(r.number(), r.number()*1000).UTC()
	quota := ratelimit.NewResult(r.number() == 1, limit, r.number(), now)
	quota.CallerLimit = a.callerLimit
	quota.CallerUsed = r.number()
	quota.CallerDayLimit = a.dayLimit
	quota.CallerDayUsed = r.number()
	quota.Ahead = r.number()
	return store.Decision{At: now, Quota: quota}, r.err
}

// KeepsDays implements store.DayKeeper.
func (*Store) KeepsDays() bool { return true }
