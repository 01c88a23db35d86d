package usage

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestOldDays_MustBe100DaysOldOnGatewayAndServerClocks(t *testing.T) {
	const limit = 100 * 24 * time.Hour
	for _, c := range []struct {
		gateway, server time.Duration // time since the end of the day
		want            int
	}{
		{limit, limit, 1},
		{limit - time.Second, 4 * limit, 0},
		{4 * limit, limit - time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := InMemory()
			end := Day.At(time.Now()).End()
			b := Batch{Writer: "a", Hour: Hour.At(time.Now()), Finest: Hour, Entries: []Entry{{Project: uuid.New()}}}
			if _, err := s.Add(t.Context(), b); err != nil {
				t.Fatal(err)
			}

			time.Sleep(time.Until(end.Add(c.gateway)))
			if old, err := OldDays(t.Context(), s, end.Add(c.server)); err != nil || len(old) != c.want {
				t.Errorf("a day that ended %v ago for the gateway and %v ago for the server: got %v and error %v, want %d days", c.gateway, c.server, old, err, c.want)
			}
		})
	}
}

// clockedStorage is a Storage whose server always reports the same time.
type clockedStorage struct {
	Storage
	now time.Time
}

func (s clockedStorage) ServerTime(context.Context) (time.Time, error) { return s.now, nil }

func TestHousekeeping_HoursMustBeOldOnGatewayAndServerClocks(t *testing.T) {
	const old = 2 * keptHours * time.Hour
	for _, c := range []struct {
		gateway, server time.Duration // time since the usage was written
		wantKept        bool
	}{{old, old, false}, {old, 0, true}, {0, old, true}} {
		synctest.Test(t, func(t *testing.T) {
			s := clockedStorage{InMemory(), time.Now().Add(c.server)}
			hour := Hour.At(time.Now())
			if _, err := s.Add(t.Context(), Batch{Writer: "a", Hour: hour, Finest: Hour, Entries: []Entry{{Project: uuid.New()}}}); err != nil {
				t.Fatal(err)
			}

			time.Sleep(c.gateway)
			m := Start(Config{Storage: s, Lists: lists.InMemory()})
			time.Sleep(2 * idleInterval)
			m.Close(t.Context())

			all, err := s.Periods(t.Context())
			if kept := slices.ContainsFunc(all, func(p Summary) bool { return p.Period == hour }); err != nil || kept != c.wantKept {
				t.Errorf("an hour that is %v old for the gateway and %v for the server: got kept=%t and error %v, want kept=%t", c.gateway, c.server, kept, err, c.wantKept)
			}
		})
	}
}
