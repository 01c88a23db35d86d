package jobs

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/lockcore"
)

const (
	workerTTL = 30 * time.Second

	// untilFailed is the maximum delay between a worker's last renewal and its job being marked as failed.
	untilFailed = workerTTL + resultWait + 4*tick
)

// worker simulates a client that acquires the lock through its gateway and runs the "report" job.
type worker struct {
	*gateway
	locks   *lockStore
	started time.Time
	owner   string // fingerprint of its lock token
}

// withWorker runs a subtest with a worker that has just started a run.
func withWorker(t *testing.T, name string, test func(t *testing.T, w *worker)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			w := &worker{locks: &lockStore{expires: true}}
			w.gateway = startWith(t, lists.InMemory(), w.locks)
			time.Sleep(tick / 2) // so that the worker never acts at the same time as a gateway
			w.begin()
			test(t, w)
		})
	})
}

// begin starts a run with a new lock token.
func (w *worker) begin() {
	w.started = time.Now()
	w.owner = w.started.String()
	w.acquire()
}

func (w *worker) acquire() {
	w.locks.hold("report", "cron-1", workerTTL)

	news := attempt("report")
	news.Begins = true
	news.Holder = "cron-1"
	news.Owner = w.owner
	news.ExpiresAt = time.Now().Add(workerTTL)
	w.Note(news)
}

// work sleeps for d, renewing the lease as a client would.
func (w *worker) work(d time.Duration) {
	for range d / (workerTTL / 3) {
		time.Sleep(workerTTL / 3)
		w.locks.mu.Lock()
		lease := w.locks.held["report"]
		lease.ExpiresAt = time.Now().Add(workerTTL)
		w.locks.held["report"] = lease
		w.locks.mu.Unlock()
	}
}

// result returns the report of a run that ends now: a failure if there is a reason, and otherwise a success.
func (w *worker) result(reason string) News {
	news := run("cron-1")
	news.StartedAt = w.started
	news.Failed = reason != ""
	news.Reason = reason
	return news
}

// succeedQuickly ends the run before the next tick. It writes the mark and releases the lock.
func (w *worker) succeedQuickly() {
	time.Sleep(tick / 10)
	w.locks.hold("report.done", mark.Holder("cron-1", w.started), time.Hour)
	w.locks.free("report")
	w.Note(w.result(""))
}

// storeSuccess adds a success to the job's stored row and drops the "start" field, as 0.4.0 stored it.
func (w *worker) storeSuccess(success *Run) {
	w.t.Helper()
	_, err := lists.Merge(w.t.Context(), w.Storage, listName, PerProject, keysOf([]id{{project, "report"}}), func(_ lists.Key, old []byte) []byte {
		var row map[string]any
		_ = json.Unmarshal(old, &row)
		delete(row, "start")
		row["last_success"] = success
		value, _ := json.Marshal(row)
		return value
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

func (s *lockStore) setDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// wantJob checks the job's state and the reason for its last failure.
func (g *gateway) wantJob(state State, reason string) {
	g.t.Helper()
	row := g.list()[0]
	got := ""
	if row.LastFailure != nil {
		got = row.LastFailure.Reason
	}
	if row.State != state || got != reason {
		g.t.Errorf("the job is %s and its last failure is %q, want %s and %q", row.State, got, state, reason)
	}
}

func TestWatcher_JobFailsIfItsWorkerDies(t *testing.T) {
	withWorker(t, "until the next success", func(t *testing.T, w *worker) {
		other := startWith(t, w.Storage, w.locks)
		w.work(5 * time.Minute)
		expiry := time.Now().Add(workerTTL)
		time.Sleep(untilFailed)
		for _, g := range []*gateway{w.gateway, other} {
			g.wantMetric(Failed, 1)
			g.wantLogged("a job has failed", 1)
		}
		want := Run{Worker: "cron-1", StartedAt: stored(w.started), EndedAt: stored(expiry), Reason: ReasonNoResult}
		if got := other.list()[0].LastFailure; got == nil || *got != want {
			t.Errorf("the last failure is %+v, want %+v", got, want)
		}

		w.begin()
		w.work(time.Minute)
		w.locks.free("report")
		w.Note(w.result(""))
		w.wantJob(OK, ReasonNoResult)
	})

	withWorker(t, "together with its gateway", func(t *testing.T, w *worker) {
		w.work(time.Minute)
		w.Close(t.Context())
		time.Sleep(10 * time.Minute)
		next := startWith(t, w.Storage, w.locks)
		time.Sleep(resultWait + 2*tick)
		next.wantMetric(Failed, 1)
	})

	withWorker(t, "after its predecessor has reported late", func(_ *testing.T, w *worker) {
		w.work(10 * time.Second)
		w.Note(failure("report"))
		time.Sleep(untilFailed)
		w.wantJob(Failed, ReasonNoResult)
	})
}

func TestWatcher_JobFailsIfItsLockIsFreedWithoutAResult(t *testing.T) {
	withWorker(t, "as soon as anyone looks", func(t *testing.T, w *worker) {
		other := startWith(t, w.Storage, w.locks)
		w.work(time.Minute)
		w.locks.free("report")

		want := Run{Worker: "cron-1", StartedAt: stored(w.started), EndedAt: stored(time.Now()), Reason: ReasonNoResult}
		if got := other.list()[0]; got.State != Failed || got.LastFailure == nil || *got.LastFailure != want {
			t.Errorf("the job is %s and its last failure is %+v, want failed and %+v", got.State, got.LastFailure, want)
		}
	})

	withWorker(t, "while nobody looks", func(_ *testing.T, w *worker) {
		w.work(time.Minute)
		w.locks.free("report")
		time.Sleep(untilFailed)
		w.wantMetric(Failed, 1)
	})

	withWorker(t, "and a standby takes over", func(t *testing.T, w *worker) {
		w.work(time.Minute)
		want := Run{Worker: "cron-1", StartedAt: stored(w.started), EndedAt: stored(time.Now()), Reason: ReasonNoResult}
		w.begin()
		w.work(time.Minute)
		w.succeedQuickly()

		if got := w.list()[0]; got.State != OK || got.LastFailure == nil || *got.LastFailure != want {
			t.Errorf("the job is %s and its last failure is %+v, want ok and %+v", got.State, got.LastFailure, want)
		}
	})

	for reason, want := range map[string]State{"": OK, "exit code 3": Failed} {
		withWorker(t, "until the result arrives: "+string(want), func(_ *testing.T, w *worker) {
			w.work(time.Minute)
			result := w.result(reason)
			w.locks.free("report")
			w.wantJob(Failed, ReasonNoResult)

			w.Note(result)
			w.wantJob(want, reason)
		})
	}
}

func TestWatcher_DeadWorkersJobIsNeverOK(t *testing.T) {
	withWorker(t, "while the gateway waits for a result", func(t *testing.T, w *worker) {
		for range untilFailed / tick {
			time.Sleep(tick)
			if w.list()[0].State == OK {
				t.Fatalf("%v after the worker died, the job is ok, want running or failed", time.Since(w.started))
			}
		}
		w.wantJob(Failed, ReasonNoResult)
	})
}

// untilFree is the delay between a worker's last renewal and the lock becoming available to the next worker.
const untilFree = workerTTL + lockcore.Grace

func TestWatcher_TakeoverMarksThePreviousRunAsFailed(t *testing.T) {
	for name, c := range map[string]struct {
		works time.Duration
		next  func(w *worker) *gateway // returns the gateway that handles the next run
	}{
		"at the same gateway": {0, func(w *worker) *gateway { return w.gateway }},
		"after renewals":      {5 * time.Minute, func(w *worker) *gateway { return w.gateway }},
		"after its gateway has stopped": {time.Minute, func(w *worker) *gateway {
			w.Close(w.t.Context())
			return startWith(w.t, w.Storage, w.locks)
		}},
	} {
		withWorker(t, name, func(t *testing.T, w *worker) {
			for death := range 21 {
				w.work(c.works)
				want := Run{Worker: "cron-1", StartedAt: stored(w.started), EndedAt: stored(time.Now().Add(workerTTL)), Reason: ReasonNoResult}
				time.Sleep(untilFree)
				w.gateway = c.next(w)
				w.begin()

				if got := w.list()[0].LastFailure; got == nil || *got != want {
					t.Fatalf("after death %d and a new start, the last failure is %+v, want %+v", death+1, got, want)
				}
			}
		})
	}

	withWorker(t, "no alert if the standby succeeds", func(_ *testing.T, w *worker) {
		time.Sleep(untilFree)
		w.begin()
		w.work(20 * time.Minute)
		w.locks.free("report")
		w.Note(w.result(""))
		time.Sleep(10 * time.Minute)

		w.wantLogged("a job has failed", 0)
		w.wantJob(OK, ReasonNoResult)
	})
}

func TestWatcher_DeadWorkersRunFailsHoweverShortTheNextRunIs(t *testing.T) {
	for name, runNext := range map[string]func(w *worker, other *gateway){
		"at the same gateway": func(w *worker, _ *gateway) {
			w.begin()
			w.succeedQuickly()
		},
		"at another gateway": func(w *worker, other *gateway) {
			w.gateway = other
			w.begin()
			w.succeedQuickly()
		},
		"whose result is saved before its start": func(w *worker, other *gateway) {
			w.begin()
			w.gateway = other
			w.succeedQuickly()
			other.list()
		},
		"whose mark is read before its result is saved": func(w *worker, other *gateway) {
			w.begin()
			w.succeedQuickly()
			other.list()
			other.list() // saves what the first read found
		},
	} {
		withWorker(t, name, func(t *testing.T, w *worker) {
			other := startWith(t, w.Storage, w.locks)
			want := Run{Worker: "cron-1", StartedAt: stored(w.started), EndedAt: stored(time.Now().Add(workerTTL)), Reason: ReasonNoResult}
			time.Sleep(untilFree)
			runNext(w, other)
			time.Sleep(2 * tick)

			if got := other.list()[0]; got.State != OK || got.LastFailure == nil || *got.LastFailure != want {
				t.Errorf("the job is %s and its last failure is %+v, want ok and %+v", got.State, got.LastFailure, want)
			}
		})
	}
}

// Updates pile up while the list can't be written, and each gateway then saves its own.
func TestRecord_DelayedSuccessesAreNoFailure(t *testing.T) {
	begins := func(at time.Time) record {
		return recordOf(News{At: at, Begins: true, Owner: at.String(), ExpiresAt: at.Add(workerTTL)})
	}
	succeeds := func(started time.Time) record {
		ended := started.Add(time.Second)
		return recordOf(News{At: ended, StartedAt: started, EndedAt: ended})
	}
	first := time.Now()
	second, third := first.Add(time.Hour), first.Add(2*time.Hour)

	for name, updates := range map[string][]record{
		"two runs in one update":     {succeeds(first).with(begins(second)).with(succeeds(second))},
		"the second run saved first": {succeeds(second), succeeds(first)},
		"the second between two":     {succeeds(second), succeeds(first).with(succeeds(third))},
		"an update that lacks one":   {succeeds(first), begins(first).with(succeeds(second))},
	} {
		row := parse(begins(first).encode())
		for _, update := range updates {
			row = parse(row.with(update).encode())
		}
		if row.LastFailure != nil {
			t.Errorf("%s: the last failure is %+v, want none", name, row.LastFailure)
		}
	}
}

func TestWatcher_LiveWorkerIsNeverPresumedDead(t *testing.T) {
	for name, happens := range map[string]func(w *worker){
		"a long run": func(w *worker) {
			w.work(20 * time.Minute)
			w.locks.free("report")
			w.Note(w.result(""))
		},
		"a success in a row without a start": func(w *worker) {
			w.work(time.Minute)
			w.locks.setDown(true) // so that the job's row is the only evidence of the success
			w.storeSuccess(recordOf(w.result("")).LastSuccess)
			time.Sleep(time.Minute)
			w.locks.setDown(false)
		},
		"a lease reacquired to report an earlier success": func(w *worker) {
			w.locks.hold("report.done", mark.Holder("cron-1", w.started), 2*time.Minute)
			w.locks.free("report")
			w.locks.setDown(true)
			time.Sleep(tick / 10)
			w.begin()
			time.Sleep(time.Minute)
			w.locks.setDown(false)
		},
		"a lease reacquired long before the report": func(w *worker) {
			w.work(time.Minute)
			success := w.result("")
			time.Sleep(untilFree)
			w.acquire()
			success.ReleasedStart = time.Now()
			w.work(20 * time.Second)
			w.wantJob(Running, "")
			w.locks.free("report")
			w.Note(success)
		},
		"a lease reacquired to report a success whose mark expires unseen": func(w *worker) {
			w.work(time.Minute)
			success := w.result("")
			time.Sleep(untilFree)
			w.acquire()
			success.ReleasedStart = time.Now()
			w.locks.free("report")
			w.Note(success)
		},
		"a store that only the gateway can't read": func(w *worker) {
			w.locks.setDown(true)
			w.work(5 * time.Minute)
			w.locks.setDown(false)
			w.work(time.Minute)
			w.succeedQuickly()
		},
		"a success that is reported after an outage": func(w *worker) {
			success := w.result("")
			time.Sleep(workerTTL + resultWait/2)
			w.locks.setDown(true)
			time.Sleep(time.Minute)
			w.locks.setDown(false)
			time.Sleep(resultWait - tick)
			w.Note(success)
		},
	} {
		withWorker(t, name, func(_ *testing.T, w *worker) {
			happens(w)
			time.Sleep(10 * time.Minute)
			w.wantLogged("a job has failed", 0)
			w.wantJob(OK, "")
		})
	}
}

func TestWatcher_LateResultReplacesAPresumedFailure(t *testing.T) {
	for name, c := range map[string]struct {
		reason string
		want   State
	}{"a success": {"", OK}, "a failure": {"lock lost", Failed}} {
		withWorker(t, name, func(_ *testing.T, w *worker) {
			w.work(time.Minute)
			result := w.result(c.reason)
			time.Sleep(untilFailed)
			w.wantJob(Failed, ReasonNoResult)

			w.Note(result)
			w.wantJob(c.want, c.reason)
		})
	}

	withWorker(t, "a success that is stored next to the failure", func(_ *testing.T, w *worker) {
		success := recordOf(w.result("")).LastSuccess
		time.Sleep(untilFailed + tick)
		w.storeSuccess(success)
		w.wantJob(OK, "")
	})
}

func TestWatcher_ReadsALeaseAboutOncePerTTL(t *testing.T) {
	withWorker(t, "for ten minutes", func(t *testing.T, w *worker) {
		w.work(10 * time.Minute)
		w.locks.free("report")
		w.Note(w.result(""))
		time.Sleep(30 * time.Minute)

		w.Close(t.Context())
		if w.locks.calls > 60 {
			t.Errorf("%d calls to the store, want fewer than the worker's 60 renewals", w.locks.calls)
		}
	})
}

func TestAdd_OmitsARunInProgress(t *testing.T) {
	withWorker(t, "in a backup", func(t *testing.T, w *worker) {
		w.work(time.Minute)
		restored := lists.InMemory()
		rows, err := Read(t.Context(), w.Storage)
		if err == nil {
			err = Add(t.Context(), restored, rows)
		}
		if err != nil {
			t.Fatal(err)
		}

		time.Sleep(time.Minute)
		g := startWith(t, restored, &lockStore{})
		time.Sleep(untilFailed)
		g.wantJob(OK, "")
	})
}
