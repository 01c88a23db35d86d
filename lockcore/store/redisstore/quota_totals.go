package redisstore

import (
	_ "embed"
	"slices"
	"strconv"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

var (
	//go:embed lua/totals.lua
	totalsScript string
	//go:embed lua/settle.lua
	settleScript string
)

// KeepsTotals reports that the store applies a charge's Totals.
func (*redisStore) KeepsTotals() bool { return true }

func totalsOf(c *ratelimit.Charge) []ratelimit.Total {
	if c.Totals == nil {
		return nil
	}
	return c.Totals.Quotas
}

// totals returns the first call's totals. The other calls use the same keys with their own amounts.
func (a *attempt) totals() []ratelimit.Total { return totalsOf(&a.calls[0].Charge) }

func (a *attempt) hasTotalsOf(c *ratelimit.Charge) bool {
	return slices.EqualFunc(a.totals(), totalsOf(c), func(x, y ratelimit.Total) bool {
		return ratestore.IsSameTotal(&x, &y) && x.Level == y.Level // calls in one run must agree on each bucket's size
	})
}

// totalKeyCount returns the number of keys that totalKeys appends.
func (a *attempt) totalKeyCount() int { return 2 * len(a.totals()) }

func (a *attempt) totalKeys(args []any, tag string) []any {
	for _, total := range a.totals() {
		if ratestore.IsLevel(&total) {
			args = levelKeys(args, tag, total.Level)
			continue
		}

		start := strconv.FormatInt(total.Start.Unix(), 10)
		args = append(args, tag+":total:"+total.Name+":"+start, tag+":expiries:"+total.Name+":"+start)
	}
	return args
}

// totalArguments appends the trailing arguments for count.lua or settle.lua. It passes pointers to avoid allocations.
func (a *attempt) totalArguments(args []any) []any {
	if len(a.totals()) == 0 {
		return args
	}
	if a.hasLevels() {
		args = a.levelArguments(args)
	}

	for _, call := range a.calls {
		totals := call.Charge.Totals
		args = append(args, len(totals.Ends))
		for i := range totals.Ends {
			end := &totals.Ends[i]
			args = append(args, end.Position, &end.Until, &end.Amount, &end.Used)
		}

		for i := range totals.Quotas {
			if total := &totals.Quotas[i]; a.settles {
				args = append(args, &total.Floor, &total.Used, &total.Renewed)
			} else {
				args = append(args, &total.Amount, &total.Max, &total.Floor)
			}
		}
	}
	return args
}

// settleArguments appends the keys and arguments of settle.lua.
func (a *attempt) settleArguments(args []any) []any {
	args = append(args, a.totalKeyCount())
	args = a.totalKeys(args, hashTag(a.project))
	return a.totalArguments(a.firstArguments(args))
}

// totals reads n pairs of numbers.
func (r *replyReader) totals(n int) (taken, reserved ratelimit.Counts) {
	first := make([]int64, n)
	second := make([]int64, n)
	for i := range n {
		first[i] = r.number()
		second[i] = r.number()
	}
	return ratelimit.NewCounts(first...), ratelimit.NewCounts(second...)
}
