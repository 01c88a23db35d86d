package usage

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
)

func TestMeter_WritesCallersOncePerMinuteWithManyProjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const projects = 1200
		storage := InMemory()
		m := Start(Config{Storage: storage})
		addToEach := func() {
			for i := range projects {
				m.Add(Request{Time: time.Now(), Project: uuid.UUID{1, byte(i), byte(i >> 8)}, Caller: ada})
			}
		}
		stored := func() (requests, listed int64, estimates int) {
			callers := byCaller{projects: map[uuid.UUID]*projectCallers{}}
			if err := storage.Read(t.Context(), Selection{Periods: []Period{Hour.At(time.Now())}, Callers: true}, callers.add); err != nil {
				t.Fatal(err)
			}
			for _, row := range callers.rows() {
				requests += row.Requests
				if row.Caller == ada {
					listed += row.Requests
				}
				if row.Caller == ada && row.Estimate {
					estimates++
				}
			}
			return requests, listed, estimates
		}

		addToEach()
		sleep(writeInterval)
		if requests, listed, _ := stored(); requests != projects || listed == 0 || listed > projects/6 {
			t.Errorf("after one write: got %d requests, %d with a caller; want %d, with a caller for some but at most a sixth", requests, listed, projects)
		}

		sleep(time.Minute - writeInterval)
		if requests, listed, estimates := stored(); requests != projects || listed != projects || estimates != 0 {
			t.Errorf("after a minute: got %d requests, %d with a caller and %d estimates; want %d, all with a caller and no estimates",
				requests, listed, estimates, projects)
		}

		addToEach()
		sleep(writeInterval)
		if requests, listed, estimates := stored(); int64(estimates) != requests-listed || estimates == 0 {
			t.Errorf("got %d deferred callers and %d marked as estimates, want equal nonzero numbers", requests-listed, estimates)
		}

		m.Close(t.Context())
		if requests, listed, _ := stored(); requests != 2*projects || listed != requests {
			t.Errorf("after Close: got %d requests, %d with a caller; want %d, all with a caller", requests, listed, 2*projects)
		}
	})
}

func TestTally_DoesNotDeferCallersFromPastHour(t *testing.T) {
	const projects = 2 * fewProjects
	now := time.Now()
	open := newTally()
	for range projects {
		open.add(Request{Time: now, Project: uuid.New(), Caller: ada}, true)
	}

	held := open.holdCallersBack(now)
	late := held.callers
	if late <= fewProjects || held.isEmpty() {
		t.Fatalf("within their hour, %d of %d callers are held back, want most", late, projects)
	}

	if next := held.holdCallersBack(now.Add(time.Hour)); !next.isEmpty() || len(held.entries()) != late {
		t.Errorf("an hour later, %d of %d callers are still held back, want none", next.callers, late)
	}
}
