package history

import (
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/lists"
	"github.com/project-locks/gateway/internal/records/usage"
)

// Host is a Storage with room for plain rows beside the segments. They use its connections, and are closed with it.
type Host interface {
	Usage() usage.Storage
	Lists() lists.Storage
}

// Rows are the plain rows beside a history.
type Rows struct {
	Usage     usage.Storage
	UsageRoom func() usage.Room // as of the history's last write
	Lists     lists.Storage
	Shared    bool // false: in this gateway's memory
}

// UsagePlace returns the parts that usage consists of.
func (r Rows) UsagePlace() usage.Place { return usage.Place{Usage: r.Usage, Lists: r.Lists} }

// The least room that usage gets, and what it gets in memory, in bytes.
const (
	leastHourBytes  = 2 << 20
	memoryHourBytes = 16 << 20
	memoryDayBytes  = 32 << 20
)

// RowsBeside returns the rows beside a history. For nil, or a history of another package, they are in memory.
func RowsBeside(of audit.History) Rows {
	if h, ok := of.(*History); ok {
		if host, ok := h.storage.(Host); ok {
			return Rows{Usage: host.Usage(), UsageRoom: h.usageRoom.get, Lists: host.Lists(), Shared: true}
		}
	}
	room := usage.Room{HourBytes: memoryHourBytes, DayBytes: memoryDayBytes}
	return Rows{Usage: usage.InMemory(), UsageRoom: func() usage.Room { return room }, Lists: lists.InMemory()}
}

// usageRoom passes on what the history learns about its server. Usage can't ask the Storage itself, which reports
// each sign of a shortage only once.
type usageRoom struct {
	mu     sync.Mutex
	room   usage.Room
	shedAt time.Time
}

func (u *usageRoom) get() usage.Room {
	u.mu.Lock()
	defer u.mu.Unlock()
	room := u.room
	room.Short = room.Short || time.Since(u.shedAt) < shortageLength
	return room
}

// set gives hours half as much as the history, whose size and used bytes it gets.
func (u *usageRoom) set(server Room, size, used int64) {
	room := usage.Room{Short: used+server.Spare < smallestSize, HourBytes: max(size/2, leastHourBytes)}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.room = room
}

func (u *usageRoom) noteShed() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.shedAt = time.Now()
}
