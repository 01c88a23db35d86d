package jobs

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/protocol/mark"
)

// runningJobs returns jobs named job-0000, job-0001 and so on, and a store that holds their locks and marks.
func runningJobs(count int) (jobs []id, locks *lockStore) {
	locks = &lockStore{}
	for i := range count {
		name := fmt.Sprintf("job-%04d", i)
		locks.hold(name, "cron-1", time.Hour)
		locks.hold(name+mark.Suffix, "cron-2", time.Hour)
		jobs = append(jobs, id{project, name})
	}
	return jobs, locks
}

// holdMany grants leases that don't belong to a job.
func (s *lockStore) holdMany(prefix string, count int) {
	for i := range count {
		s.hold(fmt.Sprint(prefix, i), "another worker", time.Hour)
	}
}

func TestLockReader_ReadsABusyProjectInPages(t *testing.T) {
	for name, c := range map[string]struct {
		jobs, others int
		prefix       string // name prefix of the other locks
		calls        int
	}{
		"only jobs":                   {jobs: PerProject, calls: 2},
		"others among the jobs":       {PerProject, 8000, "job-0500:", 10},
		"others before a mark":        {PerProject, 8000, "job-0500-", 10},
		"others after the jobs":       {PerProject, 8000, "job-0999:", 2},
		"later pages are full size":   {100, 3000, "job-0050:", 4},
		"too many others to list all": {20, 8000, "job-0016:", 2 + 2*3},
	} {
		jobs, locks := runningJobs(c.jobs)
		locks.holdMany(c.prefix, c.others)

		found, err := lockReader{locks}.read(t.Context(), jobs)
		if err != nil || locks.calls != c.calls {
			t.Errorf("%s: got %d calls to the store and error %v, want %d and no error", name, locks.calls, err, c.calls)
		}
		for _, job := range jobs {
			if got := found[job]; got.lock.Holder != "cron-1" || got.mark.Holder != "cron-2" {
				t.Fatalf("%s: %s: got %+v, want a lock held by cron-1 and a mark held by cron-2", name, job.name, got)
			}
		}
	}
}

// A follower distinguishes a release from an expiry by the time at which the lock was seen to be free.
func TestLockReader_TimestampsALockWithItsOwnPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		jobs, locks := runningJobs(100)
		locks.holdMany("job-0050-", 1500) // puts that job's mark two pages after its lock
		locks.free("job-0050")
		locks.beforeCall = func() { time.Sleep(time.Second) }

		start := time.Now()
		found, _ := lockReader{locks}.read(t.Context(), jobs)
		for job, want := range map[int]time.Duration{0: time.Second, 50: time.Second, 51: 3 * time.Second} {
			if got := found[jobs[job]].at.Sub(start); got != want {
				t.Errorf("job %d with one page per second: got a lock read after %v, want %v", job, got, want)
			}
		}
	})
}

// A job whose mark wasn't read must be left out, or a run that succeeded could count as failed.
func TestLockReader_KeepsCompleteJobsIfALaterPageFails(t *testing.T) {
	jobs, locks := runningJobs(100)
	locks.holdMany("job-0050-", 1500)
	locks.beforeCall = func() { locks.down = locks.calls > 1 }

	if found, err := (lockReader{locks}).read(t.Context(), jobs); len(found) != 50 || !errors.Is(err, ErrLocksUnread) {
		t.Errorf("reading only the first page: got %d jobs and error %v, want 50 and ErrLocksUnread", len(found), err)
	}
}
