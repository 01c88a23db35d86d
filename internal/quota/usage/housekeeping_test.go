package usage

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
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
