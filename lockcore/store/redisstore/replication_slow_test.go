package redisstore

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

func TestSlowReplicas_AreExcusedOnlyAfterALongStreakOfMisses(t *testing.T) {
	t.Parallel()
	type pipeline struct {
		second    int // when it begins
		confirmed int64
		state     replicaState // "" if its check fails
	}
	misses := func(seconds ...int) (all []pipeline) {
		for _, second := range seconds {
			all = append(all, pipeline{second, 0, confirming})
		}
		return all
	}
	const usual = 800 * time.Millisecond

	for name, c := range map[string]struct {
		waitLimit time.Duration
		pipelines []pipeline
		wantPass  bool // the last pipeline
		wantWarn  bool
	}{
		"a client that keeps retrying":     {usual, misses(0, 2, 4, 6), true, true},
		"a long timeout":                   {3 * time.Second, misses(0, 4, 8), true, true},
		"a short streak":                   {usual, misses(0, 1, 2, 3, 4, 5), false, false},
		"a stray miss, then a partition":   {usual, misses(0, 3, 4, 5), false, false},
		"a pause":                          {usual, misses(0, 2, 4, 6, 10), false, false},
		"distant replicas":                 {40 * time.Millisecond, misses(0, 2, 4, 6, 8), false, false},
		"silence":                          {usual, append(misses(0, 2, 4, 6), pipeline{7, 0, silent}), false, false},
		"replicas that have just returned": {usual, append(misses(0, 2, 4), pipeline{6, 0, silent}, pipeline{8, 0, confirming}), false, false},
		"replicas that had caught up":      {usual, append(misses(0, 2, 4, 6), pipeline{7, 1, confirming}, pipeline{8, 0, confirming}), false, false},
		"a failed check":                   {usual, append(misses(0, 2, 4, 6), pipeline{7, 0, ""}), false, true},
	} {
		var r replication
		var err error
		start := time.Now()
		for _, p := range c.pipelines {
			sent := &confirmation{
				wait:     &waitCommand{redis.NewIntResult(p.confirmed, nil)},
				replicas: &replicaCheck{Cmd: redis.NewCmdResult(string(p.state)+" a", nil)},
				needed:   1, waitLimit: c.waitLimit, began: start.Add(time.Duration(p.second) * time.Second),
			}
			r.update(sent)
			r.noteWait(sent, sent.began.Add(c.waitLimit))
			err = sent.check()
		}

		if warning := r.warning(); (err == nil) != c.wantPass || (warning == laggingWarning) != c.wantWarn {
			t.Errorf("%s, %v: got the error %v and the warning %q, want success %t and a warning %t", name, c.pipelines, err, warning, c.wantPass, c.wantWarn)
		}
	}
}
