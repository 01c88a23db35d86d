package redisstore

import (
	_ "embed"
	"slices"
	"strconv"

	"github.com/project-locks/gateway/ratelimit"
)

var (
	//go:embed lua/totals.lua
	totalsScript string
	//go:embed lua/settle.lua
	settleScript string
)

// KeepsTotals reports that the store applies a charge's Totals.
func (*Store) KeepsTotals() bool { return true }

func totalsOf(c *ratelimit.Charge) []ratelimit.Total {
	if c.Totals == nil {
		return nil
	}
	return c.Totals.Quotas
}

// totals returns those of the first call. The other calls have the same keys, but their own numbers.
func (a *attempt) totals() []ratelimit.Total { return totalsOf(&a.calls[0].Charge) }

func (a *attempt) hasTotalsOf(c *ratelimit.Charge) bool {
	return slices.EqualFunc(a.totals(), totalsOf(c), func(x, y ratelimit.Total) bool {
		return x.Name == y.Name && x.Start.Equal(y.Start)
	})
}

func (a *attempt) totalKeys(args []any, tag string) []any {
	for _, total := range a.totals() {
		args = append(args, tag+":total:"+total.Name+":"+strconv.FormatInt(total.Start.Unix(), 10))
	}
	return args
}

// totalArguments appends the last arguments of count.lua or settle.lua.
func (a *attempt) totalArguments(args []any) []any {
	for _, call := range a.calls {
		totals := totalsOf(&call.Charge)
		for i := range totals {
			if total := &totals[i]; a.settles {
				args = append(args, &total.Amount, &total.Used)
			} else {
				args = append(args, &total.Amount, &total.Max, &total.Floor)
			}
		}
	}
	return args
}

// settleArguments appends the keys and arguments of settle.lua.
func (a *attempt) settleArguments(args []any) []any {
	args = append(args, len(a.totals()))
	args = a.totalKeys(args, hashTag(a.project))
	return a.totalArguments(a.firstArguments(args))
}

// totals reads so many pairs of numbers.
func (r *reader) totals(n int) (taken, reserved ratelimit.Counts) {
	first := make([]int64, n)
	second := make([]int64, n)
	for i := range n {
		first[i] = r.number()
		second[i] = r.number()
	}
	return ratelimit.NewCounts(first...), ratelimit.NewCounts(second...)
}
