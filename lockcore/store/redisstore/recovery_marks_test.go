package redisstore

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
)

// job runs op as part of a scheduled job and returns the job's mark.
func (w *worker) job(t *testing.T, s *redisStore, op lockcore.Op) lockcore.Result {
	t.Helper()
	call := w.call(op)
	call.Command.Job = lockcore.Job{Marked: true, Period: time.Hour}
	return decide(t, s, call.Charge, call.Command).Mark
}

func TestRecovery_RestoresJobMark(t *testing.T) {
	t.Parallel()
	server, a, b := startPair(t)
	earlier := newWorker(uuid.New()).acquires(t, b)
	earlier.job(t, b, lockcore.Release)
	w := earlier.rival().acquires(t, a)
	written := w.job(t, a, lockcore.Release)

	server.RestartEmpty(t)
	endPause(t, server, a, b)
	written.Verdict = lockcore.Observed
	if got := w.rival().job(t, b, lockcore.Acquire); got != written || !got.Held() {
		t.Errorf("the mark is %+v, want %+v", got, written)
	}
}

func TestRecovery_RestoresMarkConfirmedOnlyByRetry(t *testing.T) {
	t.Parallel()
	server, first, second := startPair(t)
	w := newWorker(uuid.New()).acquires(t, first)
	w.job(t, first, lockcore.Release)
	must(t, first.Close()) // has the same effect as losing the reply to the release
	confirmed := w.job(t, second, lockcore.Release)

	do(t, server, "flushall")
	endPause(t, server, second)
	if got := w.rival().job(t, second, lockcore.Acquire); got != confirmed || !got.Held() {
		t.Errorf("the mark is %+v, want %+v", got, confirmed)
	}
}

func TestRecovery_DoesNotRestoreAnotherOwnersMark(t *testing.T) {
	t.Parallel()
	server, a, b := startPair(t)
	later := newWorker(uuid.New()).acquires(t, a)
	later.job(t, a, lockcore.Release)
	must(t, a.Close())

	call := later.rival().acquires(t, b).call(lockcore.Release)
	call.Command.Job = lockcore.Job{Marked: true, Period: time.Hour, Ago: time.Hour}
	decide(t, b, call.Charge, call.Command) // the rival reports an older run, so the reply has the first worker's mark

	do(t, server, "flushall")
	endPause(t, server, b)
	if got := later.rival().job(t, b, lockcore.Acquire); got.Held() {
		t.Errorf("the mark %+v was restored by a gateway that doesn't know its owner", got)
	}
}
