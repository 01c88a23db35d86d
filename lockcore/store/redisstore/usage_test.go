package redisstore

import (
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/history"
	"github.com/project-locks/gateway/internal/records/history/historytest"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/records/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestUsage_GivesWayInAFullRedis(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	client := server.Client(t)
	wantRoom := func(url string, want usage.Room) {
		t.Helper()
		h := historytest.Open(t, Config{URL: url}, audit.Retention{})
		_ = h.Append(t.Context(), nil) // fails without room
		if got := history.RowsBeside(h).UsageRoom(); got != want {
			t.Errorf("room %+v, want %+v", got, want)
		}
	}
	wantRoom(server.URL(), usage.Room{HourBytes: 32 << 20})
	wantRoom("redis://"+relay.HideLimit(t, server.Addr), usage.Room{HourBytes: 2 << 20, DayBytes: 4 << 20})

	keys := newHistoryKeys(client)
	usagetest.FillPastAndPresent(t, keys.Usage())
	if err := client.ConfigSet(t.Context(), "maxmemory", "1").Err(); err != nil {
		t.Fatal(err)
	}
	wantRoom(server.URL(), usage.Room{Short: true, HourBytes: 32 << 20})
	usagetest.WantAfterShedding(t, keys.Usage(), keys.Shed, usage.Day, usage.Month, usage.Month)
}
