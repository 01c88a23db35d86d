package redisstore

import (
	_ "embed"
	"slices"
	"strconv"
	"time"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

// This file builds the script keys and arguments for levels. A level is a limit whose count rises and falls: either a
// concurrency limit or a token bucket. See read_with_levels in levels.lua.

//go:embed lua/levels.lua
var levelsScript string

// periodOfQuota is the period that tells the script that a total is a plain quota rather than a level.
const periodOfQuota = -1

func (a *attempt) hasLevels() bool {
	return slices.ContainsFunc(a.totals(), func(total ratelimit.Total) bool { return ratestore.IsLevel(&total) })
}

// levelKeys appends a level's two keys.
func levelKeys(args []any, tag string, level ratelimit.Limit) []any {
	if level.Period == 0 {
		key := tag + ":permits:" + level.ID.String()
		return append(args, key, key)
	}

	key := tag + ":bucket:" + strconv.Itoa(int(level.Period/time.Second)) + ":" + level.ID.String()
	if level.Scope == ratelimit.PerCaller {
		return append(args, key, tag+":buckets")
	}
	return append(args, key, key)
}

// levelArguments appends each total's period, its maximum, and whether it's per caller.
func (a *attempt) levelArguments(args []any) []any {
	totals := a.totals()
	for i := range totals {
		level := &totals[i].Level
		seconds := periodOfQuota
		if ratestore.IsLevel(&totals[i]) {
			seconds = int(level.Period / time.Second)
		}
		args = append(args, seconds, &level.Max, digit(level.Scope == ratelimit.PerCaller))
	}
	return args
}
