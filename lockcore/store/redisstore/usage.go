package redisstore

import (
	"context"
	_ "embed"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/records/usage"
)

// usage_add.lua describes the keys. For the two pairs of braces, see listsPrefix.
const (
	usagePrefix = "{audit}{usage}:"
	periodsKey  = usagePrefix + "periods"

	entriesPerCall = 25  // most entries that the script adds in one run
	callersPerRead = 100 // most projects whose callers are read at once; each may have 15 KiB of them
)

var (
	//go:embed lua/usage_add.lua
	addUsageSource string
	addUsage       = redis.NewScript(addUsageSource)
	//go:embed lua/usage_compact.lua
	compactUsageSource string
	compactUsage       = redis.NewScript(compactUsageSource)
	removeUsage        = redis.NewScript(`redis.call('UNLINK', KEYS[2], KEYS[3]) return redis.call('HDEL', KEYS[1], ARGV[1])`)
)

// Usage implements history.Host.
func (h historyKeys) Usage() usage.Storage { return usageKeys{h.client} }

// usageKeys implements usage.Storage.
type usageKeys struct{ client redis.UniversalClient }

func sumsKey(p usage.Period) string         { return usagePrefix + p.String() }
func usageCallersKey(p usage.Period) string { return usagePrefix + "callers:" + p.String() }

// Add implements usage.Storage. It adds at most entriesPerCall entries; usage_add.lua describes the keys and arguments.
func (u usageKeys) Add(ctx context.Context, b usage.Batch) (int64, error) {
	keys := []string{usagePrefix + "writers", usagePrefix + "writers:seen", periodsKey, usageCallersKey(b.Hour)}
	for _, p := range b.Periods() {
		keys = append(keys, sumsKey(p))
	}

	args := []any{b.Writer, b.After, int64(usage.WriterAge.Seconds()), usage.OpenCallers}
	for _, e := range b.Entries[:min(len(b.Entries), entriesPerCall)] {
		args = append(args, e.Project.String(), usage.FormatNumbers(e.RequestFields()), usage.FormatCallers(e.Callers), e.FormatCredits())
	}
	return addUsage.Run(ctx, u.client, keys, args...).Int64()
}

func (u usageKeys) Periods(ctx context.Context) (all []usage.Summary, err error) {
	fields, err := u.client.HGetAll(ctx, periodsKey).Result()
	for name, numbers := range fields {
		if s, ok := usage.ParseSummary(name, numbers); ok {
			all = append(all, s)
		}
	}
	return all, err
}

// Read implements usage.Storage. For all projects, it scans the sums of one period after the other. If callers are
// wanted too, the scan only collects the projects, which readProjects then reads in parts.
func (u usageKeys) Read(ctx context.Context, s usage.Selection, visit func(usage.Period, usage.Entry)) error {
	if s.Projects != nil {
		return u.readProjects(ctx, s, visit)
	}

	for _, p := range s.Periods {
		credits, err := u.creditsIn(ctx, p)
		if err != nil {
			return err
		}

		var projects []uuid.UUID
		err = scanHash(ctx, u.client, sumsKey(p), "*", func(project, numbers string) {
			e, ok := usage.ParseEntry(project, numbers, credits[project])
			switch {
			case ok && s.Callers:
				projects = append(projects, e.Project)
			case ok:
				visit(p, e)
			}
		})
		if err != nil {
			return err
		}

		for part := range slices.Chunk(projects, callersPerRead) {
			if err := u.readProjects(ctx, usage.Selection{Periods: []usage.Period{p}, Projects: part, Callers: true}, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// creditsIn returns the texts of a period's credits, by project. They get a scan of their own, because a project's two
// fields may be far apart in a scan of all.
func (u usageKeys) creditsIn(ctx context.Context, p usage.Period) (map[string]string, error) {
	credits := map[string]string{}
	err := scanHash(ctx, u.client, sumsKey(p), usage.CreditsPrefix+"*", func(field, numbers string) {
		credits[strings.TrimPrefix(field, usage.CreditsPrefix)] = numbers
	})
	return credits, err
}

// readProjects reads the selected projects, in one round trip for all periods. It reads the callers before the sums, so
// that the callers' counts never exceed the sums.
func (u usageKeys) readProjects(ctx context.Context, s usage.Selection, visit func(usage.Period, usage.Entry)) error {
	if len(s.Projects) == 0 {
		return nil
	}

	// The first half of the fields has the projects' sums, and the second their credits.
	fields := make([]string, 2*len(s.Projects))
	projects := fields[:len(s.Projects)]
	for i, id := range s.Projects {
		projects[i] = id.String()
		fields[len(projects)+i] = usage.CreditsPrefix + projects[i]
	}

	pipe := u.client.Pipeline()
	sums := make([]*redis.SliceCmd, len(s.Periods))
	callers := make([]*redis.SliceCmd, len(s.Periods))
	for i, p := range s.Periods {
		if s.Callers {
			callers[i] = pipe.HMGet(ctx, usageCallersKey(p), projects...)
		}
		sums[i] = pipe.HMGet(ctx, sumsKey(p), fields...)
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}

	for i, p := range s.Periods {
		for j, project := range projects {
			e, ok := usage.ParseEntry(project, textAt(sums[i], j), textAt(sums[i], len(projects)+j))
			if !ok {
				continue
			}
			if s.Callers {
				e.Callers = usage.ParseCallers(textAt(callers[i], j))
			}
			visit(p, e)
		}
	}
	return nil
}

// textAt returns the value at index i of a reply to HMGET, or "" if that field is missing.
func textAt(reply *redis.SliceCmd, i int) string {
	text, _ := reply.Val()[i].(string)
	return text
}

// Compact implements usage.Storage. Each run of the script trims the callers of some projects, and returns the cursor
// for the next run. The cursor "0" starts and ends the scan.
func (u usageKeys) Compact(ctx context.Context, hour usage.Period) (err error) {
	keys := []string{periodsKey, usageCallersKey(hour)}
	for cursor := "0"; ; {
		cursor, err = compactUsage.Run(ctx, u.client, keys, hour.String(), cursor, usage.TopCallers).Text()
		if err != nil || cursor == "0" {
			return err
		}
	}
}

func (u usageKeys) Remove(ctx context.Context, p usage.Period) error {
	return removeUsage.Run(ctx, u.client, []string{periodsKey, sumsKey(p), usageCallersKey(p)}, p.String()).Err()
}
