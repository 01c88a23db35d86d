package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
	"github.com/project-locks/gateway/stores"
)

// checkRateLimitStore tests GATEWAY_RATE_LIMIT_STORE, if set, by counting a probe request. state briefly describes the result.
func checkRateLimitStore(ctx context.Context, settings configs.Settings) (state string, warnings []string, err error) {
	if !settings.RateLimitStore.IsSet() {
		return "", nil, nil
	}

	logged := storeLog{setting: ratestore.Setting}
	s, err := stores.RateLimits(settings)(store.Options{Timeout: settings.StoreTimeout, Logger: slog.New(&logged)})
	if err != nil {
		return "", nil, err
	}

	skipsCallers, err := tryCounting(ctx, s, settings)
	if err != nil {
		err = fmt.Errorf("%s: %s: %w", ratestore.Setting, settings.RateLimitStore, err)
	}

	warnings = logged.warnings()
	if skipsCallers {
		warnings = append(warnings, skippedCallerWarnings(settings.Policy)...)
	}

	state = "counts requests"
	if reporter, ok := store.As[health.Reporter](s); ok && len(reporter.Problems()) > 0 {
		state = "responds, but is losing counters"
	}
	return state, warnings, errors.Join(err, s.Close())
}

// noteInexactQuotas prints a note if projects or keys have credit quotas but there is no Redis through which gateways could
// share their totals. This is a note rather than a warning, because quotas are still exact if only one gateway runs. Nothing
// is printed for a local store, which only one gateway can use.
func noteInexactQuotas(out io.Writer, settings configs.Settings) {
	countsInPostgres := settings.Store.Scheme == configs.SchemePostgres && !settings.RateLimitStore.IsSet()
	if countsInPostgres && hasCreditQuota(settings.Policy) {
		fmt.Fprintln(out, "with several gateways on PostgreSQL, a project or key can exceed its daily and monthly credit quotas; to enforce small quotas exactly, set "+
			ratestore.Setting+"; see docs/quotas.md#with-several-gateways")
	}
	if countsInPostgres {
		noteUnsharedLimits(out, settings.Policy)
	}
}

func hasCreditQuota(p *policy.Policy) bool {
	fields := []string{limitdef.CreditsPerDay, limitdef.CreditsPerMonth}
	return slices.ContainsFunc(fields, p.Sets) || slices.ContainsFunc(p.IDs(), func(id uuid.UUID) bool { return p.Project(id).HasKeyWith(fields...) })
}

// noteUnsharedLimits lists the policy's limits that each gateway counts separately when there is no Redis.
func noteUnsharedLimits(out io.Writer, p *policy.Policy) {
	var fields []string
	for _, name := range limitdef.Names(limitdef.Limit.IsLevel) {
		if field := limitdef.Of(name).Field(); p.Sets(name) && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}

	if len(fields) > 0 {
		fmt.Fprintln(out, "on PostgreSQL, each gateway counts these limits separately: "+strings.Join(fields, ", ")+
			"; to share the counters, set "+ratestore.Setting+"; see docs/quotas.md#with-several-gateways")
	}
}

// skippedCallerWarnings returns a warning for each limit that isn't enforced for new callers while Redis is low on memory.
func skippedCallerWarnings(p *policy.Policy) (warnings []string) {
	for _, field := range append(p.ThrottleFields(), limitdef.CallerPerDay) {
		if limit := limitdef.Of(field); limit.Owner == limitdef.Caller && limit.Unit != limitdef.Permits && p.Sets(field) {
			warnings = append(warnings, ratestore.Setting+": this Redis uses over 85% of its maxmemory, so "+field+
				" doesn't apply to new callers; raise maxmemory, or use a Redis that isn't kept full as a cache")
		}
	}
	return warnings
}

// tryCounting counts a test request from a new caller on each Redis primary. skipsCallers reports whether any primary
// skipped the caller's daily counter, which happens when Redis is low on memory.
func tryCounting(ctx context.Context, s store.Store, settings configs.Settings) (skipsCallers bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, max(settings.StoreTimeout, inspectTimeout))
	defer cancel()
	if err := s.Ping(ctx); err != nil {
		return false, err
	}

	for _, project := range probeProjects(s) {
		charge := ratelimit.Charge{
			Project: project, Counter: ratelimit.Requests, Limit: math.MaxInt32,
			Caller: uuid.New(), CallerLimit: math.MaxInt32, CallerDayLimit: math.MaxInt32,
		}
		d, err := s.Decide(ctx, charge, lockcore.Command{Op: lockcore.NoOp})
		if err != nil {
			return false, err
		}
		skipsCallers = skipsCallers || d.Quota.CallerDayUsed == 0
	}
	return skipsCallers, nil
}

// probeProjects returns one project ID per shard of s. It tries only a fixed set of IDs that are reserved for probes,
// so a shard is left out if none of them maps to it.
func probeProjects(s store.Store) map[store.Store]uuid.UUID {
	split, isSplit := s.(store.Split)
	if !isSplit {
		return map[store.Store]uuid.UUID{s: uuid.Nil}
	}

	found := map[store.Store]uuid.UUID{}
	for last := range byte(math.MaxUint8) {
		project := uuid.Max
		project[len(project)-1] = last
		found[split.Part(project)] = project
	}
	return found
}
