package redisrecords

import (
	"context"
	_ "embed"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/usage"
)

const (
	termsMonthsKey = usagePrefix + "terms" // the keys are described in usage_terms.lua
	termsPerRun    = 250                   // maximum rows per run of that script, which blocks lock requests
)

func termsKey(month usage.Period) string { return termsMonthsKey + ":" + month.String() }

var (
	//go:embed lua/usage_terms.lua
	swapTermsSource string
	swapTerms       = redis.NewScript(swapTermsSource)
)

func (u usageKeys) TermsMonths(ctx context.Context) (months []usage.Period, err error) {
	names, err := u.client.SMembers(ctx, termsMonthsKey).Result()
	for _, name := range names {
		if month, ok := usage.ParsePeriod(name); ok {
			months = append(months, month)
		}
	}
	return months, err
}

func (u usageKeys) ReadTerms(ctx context.Context, month usage.Period) (map[string]string, error) {
	rows := map[string]string{}
	return rows, scanHash(ctx, u.client, termsKey(month), func(page []string) {
		for pair := range slices.Chunk(page, 2) {
			rows[pair[0]] = pair[1]
		}
	})
}

func (u usageKeys) SwapTerms(ctx context.Context, month usage.Period, changes []usage.TermsChange) (applied int, err error) {
	for part := range slices.Chunk(changes, termsPerRun) {
		args := []any{month.String()}
		for _, change := range part {
			args = append(args, change.Key, change.Old, change.New)
		}

		n, err := swapTerms.Run(ctx, u.client, []string{termsMonthsKey, termsKey(month)}, args...).Int()
		if err != nil {
			return 0, err
		}
		applied += n
	}
	return applied, nil
}
